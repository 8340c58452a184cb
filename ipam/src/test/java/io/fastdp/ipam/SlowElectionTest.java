package io.fastdp.ipam;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.SeedMode.Consensus;
import io.fastdp.ipam.address.Cidr;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The first ring is chosen even if a round of the election takes longer than the interval between retries. */
final class SlowElectionTest {
    private static final int NODES = 4;
    private static final int MAX_DELAY_MILLIS = 15_000;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void peersThatAnswerLateStillAgree(long seed) {
        SimulatedAllocators cluster =
                new SimulatedAllocators(seed, Cidr.parse("10.9.0.0/24"), new Occurrences(), false);
        cluster.network().quality(0, 0, MAX_DELAY_MILLIS);
        for (int i = 0; i < NODES; i++) {
            // The quorum is that of six peers, so all four must vote.
            cluster.add(new Consensus(6)).start();
        }

        cluster.nodes().get(0).allocate("a", Optional.empty());
        cluster.run(Duration.ofMinutes(3));

        assertThat(cluster.nodes()).allMatch(SimulatedNode::hasRing);
    }
}
