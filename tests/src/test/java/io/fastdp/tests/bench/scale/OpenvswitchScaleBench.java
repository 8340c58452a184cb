package io.fastdp.tests.bench.scale;

import io.fastdp.tests.bench.scale.AgentAmongPeers.Variant;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.MeasuresMemory;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Measures one real agent with openvswitch among hundreds of simulated peers. */
@MeasuresMemory
class OpenvswitchScaleBench {

    static Stream<AgentAmongPeers> clusters() {
        return AgentAmongPeers.selected("openvswitch:10,openvswitch:500")
                .filter(cluster -> cluster.variant() == Variant.OPENVSWITCH);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("clusters")
    void oneAgentAmongSimulatedPeers(AgentAmongPeers cluster) {
        Environment.requireKernel();
        cluster.measure();
    }
}
