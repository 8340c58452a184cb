package io.fastdp.direct.status;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.check.SimulatedReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DirectPathReaderTest {
    private FakeNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new FakeNode();
    }

    private static List<String> candidates(NetlinkKernel kernel) throws IOException {
        AgentReport report = new SimulatedReadings().readings().agent().report().orElseThrow();
        return DirectPathReader.candidates(kernel, report, "weave");
    }

    @Test
    void onlyAPeerOnTheSameSegmentIsACandidate() throws IOException {
        node.kernel.routeAllBy(node.uplink, Optional.empty());
        assertThat(candidates(node.kernel)).containsExactly("node02");

        node.kernel.routeAllBy(node.uplink, Optional.of(forString("192.0.2.254")));
        assertThat(candidates(node.kernel)).isEmpty();
    }

    @Test
    void failedRequestIsNotMistakenForADistantPeer() throws IOException {
        node.assertEachFailureIsReported(DirectPathReaderTest::candidates);
    }
}
