package io.fastdp.tests.bench.scale;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.bench.scale.AgentAmongPeers.Variant;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.MeasuresMemory;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Measures one real agent among simulated peers with openvswitch, and then with VXLAN devices in the same kernel. */
@MeasuresMemory
class OpenvswitchScaleBench {

    static Stream<AgentAmongPeers> clusters() {
        return AgentAmongPeers.selected("openvswitch:10,openvswitch:1000")
                .filter(cluster -> cluster.variant() == Variant.OPENVSWITCH);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("clusters")
    void oneAgentAmongSimulatedPeers(AgentAmongPeers cluster) {
        Environment.requireKernel();
        double openvswitch = cluster.measure();
        double devices = new AgentAmongPeers(Variant.VXLAN, cluster.nodes(), cluster.pods()).measure();

        String what = cluster + ": CPU use when idle, relative to VXLAN devices";
        if (cluster.nodes() == AgentAmongPeers.LARGE) {
            Figures.record(Subject.NODES, what, openvswitch / devices, "times", Goal.atMost(1.5));
        } else {
            Figures.record(Subject.NODES, what, openvswitch / devices, "times");
        }
    }
}
