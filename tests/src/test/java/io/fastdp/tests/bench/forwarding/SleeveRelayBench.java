package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.bench.TcpPath;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.SleeveAndDatapathNodes;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.IperfReport;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Measures three nodes in a line without a fast datapath, where the middle agent relays over sleeve. */
@OnKernel(LabKernel.ANY)
class SleeveRelayBench {

    @Test
    void tcpThroughRelay() {
        try (SleeveAndDatapathNodes nodes = new SleeveAndDatapathNodes(Lab.open())) {
            nodes.startLine(Set.of(1, 2, 3));
            nodes.pod(1).awaitPing(nodes.pod(3), nodes.agent(2)::log);
            TcpPath.serveIperf(nodes.pod(3));

            IperfReport tcp =
                    IperfReport.parse(nodes.pod(1).startIperf(nodes.pod(3), 3).await(Lab.COMMAND_LIMIT));

            Figures.record(
                    Subject.PATHS,
                    "relay over sleeve: TCP throughput",
                    tcp.bitsPerSecond() / 1e6,
                    "Mbit/s",
                    Goal.atLeast(10));
            Figures.record(
                    Subject.PATHS,
                    "relay over sleeve: longest TCP stall",
                    tcp.longestStallSeconds(),
                    "s",
                    Goal.below(1));
        }
    }
}
