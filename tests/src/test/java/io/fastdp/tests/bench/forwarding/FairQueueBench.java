package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures how many packets IPsec drops because the fair queue of a saturated card has reordered them. */
class FairQueueBench {
    private static final int MEGABITS = 50;
    private static final int SECONDS = 10;

    @ParameterizedTest
    @CsvSource({"fq_codel, 0", "fq, 0.1"})
    void lossOfManyStreams(String queue, double goalPercent) {
        try (NodePair pair = NodePair.start(SharedPair.PASSWORD)) {
            Node receiver = pair.cluster().node(2);
            pair.cluster().lab().shape(pair.cluster().node(1), MEGABITS, queue);
            pair.left().awaitTcp(pair.right(), pair.cluster()::logs);
            long packets = -received(receiver);
            long dropped = -late(receiver);

            pair.left()
                    .startIperf(pair.right(), SECONDS, "--parallel", "32", "--congestion", "cubic")
                    .await(Duration.ofMinutes(2))
                    .orFail();

            packets += received(receiver);
            dropped += late(receiver);
            Figures.record(
                    Subject.PATHS,
                    "packets of 32 encrypted streams that IPsec drops behind " + queue,
                    100.0 * dropped / packets,
                    "%",
                    Goal.atMost(goalPercent));
        }
    }

    private static long received(Node node) {
        return Long.parseLong(node.run("cat", "/sys/class/net/eth0/statistics/rx_packets")
                .orFail()
                .output()
                .strip());
    }

    private static long late(Node node) {
        return node.xfrmErrors("XfrmInStateProtoError") + node.xfrmErrors("XfrmInStateSeqError");
    }
}
