package io.fastdp.ipam.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class RingComparisonTest {
    private static final long OURS = 1;
    private static final long NEWER = 2;

    private final AtomicInteger ends = new AtomicInteger();

    @Test
    void neighbourWithAnEqualRingDoesNotSpeakForTheOthers() {
        RingComparison comparison = new RingComparison(2, ends::incrementAndGet);

        comparison.offered(PeerName.of(1), OURS, OURS);
        comparison.offered(PeerName.of(2), NEWER, OURS);
        assertThat(ends).hasValue(0);

        comparison.received(PeerName.of(2), NEWER);
        assertThat(ends).hasValue(1);
    }

    @Test
    void oneCopyServesAllWhoOfferIt() {
        RingComparison comparison = new RingComparison(3, ends::incrementAndGet);

        comparison.offered(PeerName.of(1), NEWER, OURS);
        comparison.received(PeerName.of(2), NEWER);
        comparison.offered(PeerName.of(3), NEWER, OURS);

        assertThat(ends).hasValue(1);
    }

    @Test
    void largeClusterEndsOnceAfterAFewNeighbours() {
        RingComparison comparison = new RingComparison(1000, ends::incrementAndGet);

        for (int peer = 1; peer <= RingComparison.MAX_NEEDED; peer++) {
            comparison.offered(PeerName.of(peer), OURS, OURS);
        }
        assertThat(ends).hasValue(1);

        comparison.end();
        assertThat(ends).hasValue(1);
    }
}
