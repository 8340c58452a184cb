package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.bench.TcpPath;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.faults.RestartUnderTraffic;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Measures two nodes that forward over VXLAN devices. */
@OnKernel(LabKernel.ANY)
class VxlanDevicesBench extends PairMeasurements {
    private static final List<String> TYPES = List.of("--no-openvswitch", "--no-fastdp");
    private static final int STARTS = 7;

    VxlanDevicesBench() {
        super(() -> NodePair.start(TYPES.get(0)));
    }

    @Test
    @Order(1)
    void tcpAgainstVxlanDevice() throws IOException {
        TcpPath tunnels = new TcpPath("VXLAN devices", pair().left(), pair().right());
        TcpPath device = TcpPath.ofVxlanDevice(pair().cluster());

        TcpPath.measure(tunnels, device);

        tunnels.record();
        tunnels.recordAgainst(device, Goal.atLeast(97));
    }

    @ParameterizedTest
    @EnumSource
    @Order(2)
    void trafficOverRestart(Agent.End end) {
        RestartUnderTraffic.of(pair(), "VXLAN devices", end).recordByKernel();
    }

    /** Compared with sleeve, which such a node would otherwise use. */
    @Test
    @Order(3)
    void memoryAndStart() {
        Cluster cluster = pair().cluster();
        double[][] seconds = new double[2][STARTS];
        for (int start = 0; start < STARTS; start++) {
            for (int side = 0; side < 2; side++) {
                cluster.agent(side + 1).stop();
                seconds[side][start] = cluster.relaunchWith(side + 1, TYPES.get(side))
                                .awaitReady()
                                .toMillis()
                        / 1e3;
            }
        }
        Await.pause(Duration.ofMinutes(1));
        Arrays.stream(seconds).forEach(Arrays::sort);
        double memory = cluster.agent(1).resourceUsage().residentMebibytes()
                / cluster.agent(2).resourceUsage().residentMebibytes();

        Figures.record(
                Subject.AGENT,
                "VXLAN devices: start time relative to sleeve",
                100 * seconds[0][STARTS / 2] / seconds[1][STARTS / 2],
                "%");
        Figures.record(Subject.AGENT, "VXLAN devices: memory relative to sleeve", 100 * memory, "%");
    }
}
