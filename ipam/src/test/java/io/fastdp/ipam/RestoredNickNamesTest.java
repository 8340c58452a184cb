package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorEvent.NickNamesRestored;
import io.fastdp.ipam.AllocatorEvent.PeersReachable;
import io.fastdp.ipam.AllocatorEvent.StateReceived;
import io.fastdp.ipam.AllocatorEvent.TakeOver;
import io.fastdp.ipam.gossip.AllocationState;
import io.fastdp.mesh.peer.PeerName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests what a restarted allocator does with the nicknames of absent peers. */
final class RestoredNickNamesTest extends AllocatorScenario {
    private final Allocator allocator = restarted(shared());

    @Test
    void absentOwnerIsListedByItsNickname() {
        send(allocator, new NickNamesRestored(Map.of(OTHER, "db", US, "former")));

        assertThat(allocator.status().entries())
                .map(AllocatorStatus.Entry::nickName)
                .containsExactly("us", "db");
    }

    @Test
    void nicknameSelectsTheOwnerRatherThanItsPredecessor() {
        send(allocator, new NickNamesRestored(Map.of(PeerName.of(0), "db", OTHER, "db")));

        send(allocator, new TakeOver(1, "db"));

        assertThat(allocator.ring().spansOf(OTHER)).isEmpty();
    }

    @Test
    void gossipReplacesARestoredNickname() {
        send(allocator, new PeersReachable(Set.of()));
        send(allocator, new NickNamesRestored(Map.of(OTHER, "db")));

        send(allocator, new StateReceived(Optional.empty(), AllocationState.observing(0, Map.of(OTHER, "web"))));
        gossipedInTicks(10);
        send(allocator, new TakeOver(1, "db"));

        assertThat(allocator.status().entries())
                .map(AllocatorStatus.Entry::nickName)
                .containsExactly("us", "web");
    }

    @Test
    void restoredNicknameIsGossipedOnlyIfItsPeerStaysAway() {
        send(allocator, new PeersReachable(Set.of()));
        send(allocator, new NickNamesRestored(Map.of(OTHER, "db")));

        assertThat(gossipedInTicks(5)).doesNotContain("db");
        assertThat(gossipedInTicks(2)).contains("db");
    }

    private List<String> gossipedInTicks(int count) {
        return IntStream.range(0, count)
                .mapToObj(any -> tick(allocator))
                .flatMap(List::stream)
                .filter(AllocatorEffect.Publish.class::isInstance)
                .flatMap(effect -> ((AllocatorEffect.Publish) effect).state().nickNames().values().stream())
                .toList();
    }
}
