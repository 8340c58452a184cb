package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.AllocatorEvent.ComparingRing;
import io.fastdp.ipam.AllocatorEvent.MessageReceived;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.gossip.AllocationMessage.SpaceRequest;
import io.fastdp.ipam.ring.Ring;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests an allocator whose saved ring lacks a transfer of its first addresses. */
final class RestoredDiskTest extends AllocatorScenario {
    private final Allocator allocator = restarted(shared());
    private final Ring current = allocator
            .ring()
            .grant(new Span(UNIVERSE.start(), UNIVERSE.start() + 100), OTHER)
            .heldBy(OTHER);

    @BeforeEach
    void beginComparison() {
        send(allocator, new ComparingRing(true));
    }

    @Test
    void addressIsAssignedFromWhatThePeerStillOwns() {
        assertThat(replies(send(allocator, allocate(1, "web")))).isEmpty();
        assertThat(replies(send(allocator, update(current)))).isEmpty();

        assertThat(reply(send(allocator, new ComparingRing(false)))).isEqualTo(given("10.32.0.100/12"));
    }

    @Test
    void claimWaitsForTheComparison() {
        assertThat(replies(send(allocator, claim(1, "web", "10.32.1.1/12")))).isEmpty();

        assertThat(reply(send(allocator, new ComparingRing(false)))).isEqualTo(DONE);
    }

    @Test
    void nothingIsGivenAwayMeanwhile() {
        Ring before = allocator.ring();

        for (Span wanted : List.of(UNIVERSE, FIRST)) {
            send(allocator, new MessageReceived(THIRD, new SpaceRequest(wanted)));
            tick(allocator);
        }

        assertThat(allocator.ring().shares()).isEqualTo(before.shares());
    }
}
