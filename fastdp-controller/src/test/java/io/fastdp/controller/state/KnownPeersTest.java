package io.fastdp.controller.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.testing.MeshHarness;
import io.fastdp.mesh.testing.SimulatedNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownPeersTest {
    private static final PeerName TWO = PeerName.of(2);
    private static final PeerName THREE = PeerName.of(3);
    private static final PeerName FOUR = PeerName.of(4);
    private static final KnownPeers.Entry OLD = new KnownPeers.Entry("old", Optional.of(SimulatedNetwork.address(9)));

    @Test
    void absentPeerKeepsTheNicknameAndAddressOfItsLastConnection() {
        MeshHarness harness = new MeshHarness(1);
        MeshHarness.Host one = harness.start(1);
        MeshHarness.Host two = harness.start(2);
        KnownPeers known = KnownPeers.follow(one.mesh(), Map.of(TWO, OLD, THREE, OLD));
        one.connect(two);
        harness.advance(Duration.ofSeconds(10));

        two.stop();
        harness.advance(Duration.ofSeconds(10));

        assertThat(one.mesh().view().topology().peer(TWO)).isEmpty();
        assertThat(known.entries())
                .containsEntry(TWO, new KnownPeers.Entry("host2", Optional.of(two.address())))
                .containsEntry(THREE, OLD);
    }

    @Test
    void ringNamesOnlyThePeersThatAreUnknown() {
        KnownPeers known = new KnownPeers(Map.of(TWO, OLD), Map::of);

        known.onRing(List.of(range(TWO, "other"), range(THREE, "three"), range(FOUR, "")));

        assertThat(known.nickNames()).isEqualTo(Map.of(TWO, "old", THREE, "three"));
    }

    @Test
    void peerIsForgottenOnceItOwnsNoRangeAndIsNotInUse() {
        KnownPeers known = new KnownPeers(Map.of(TWO, OLD, THREE, OLD, FOUR, OLD), Map::of);
        known.onRing(List.of(range(TWO, "")));

        known.prune(THREE::equals);

        assertThat(known.entries()).containsOnlyKeys(TWO, THREE);
    }

    private static AllocatorStatus.Entry range(PeerName owner, String nickName) {
        return new AllocatorStatus.Entry("10.32.0.0", 256, owner, nickName, false, 1);
    }
}
