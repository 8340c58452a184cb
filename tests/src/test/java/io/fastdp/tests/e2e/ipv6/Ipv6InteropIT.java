package io.fastdp.tests.e2e.ipv6;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Lab.Underlay;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.weave.WeaveFastdpOverlay;
import io.fastdp.tests.lab.weave.WeaveRouter;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Two agents that use IPv6 share a mesh with a real Weave Net router, which does not support it. */
@Thorough
class Ipv6InteropIT {

    @Test
    void weaveNetKeepsUsingIpv4() {
        WeaveRouter.assumeAvailable();
        try (Lab lab = Lab.open(Underlay.BOTH)) {
            String mtu = "--mtu=" + WeaveFastdpOverlay.MTU;
            String range = "--ipalloc-range6=" + Lab.IPV6_RANGE;
            Agent first = lab.node(1).launch(List.of(), mtu, range, Lab.ADMIT_NODES);
            Agent second = lab.node(2).launch(List.of(), mtu, range, lab.node(1).ipv6());
            second.awaitEstablished("fastdp", 1);
            List<Node> both = List.of(lab.node(1), lab.node(2));
            Agent original = WeaveRouter.launch(lab.node(3), both, List.of(mtu));
            List<Agent> agents = List.of(first, second, original);
            agents.forEach(agent -> agent.awaitEstablished("fastdp", 2));
            Supplier<String> logs = () -> agents.stream().map(Agent::log).collect(Collectors.joining("\n\n"));
            List<TestPod> pods = List.of(
                    lab.node(1).pod("one", "10.32.1.1/12"),
                    lab.node(2).pod("two", "10.32.2.1/12"),
                    WeaveRouter.pod(lab.node(3), "three", "10.32.3.1/12"));

            pods.forEach(from -> pods.forEach(to -> from.awaitPing(to, logs)));
            pods.get(0).withDerivedIpv6(Lab.IPV6_RANGE).awaitPing(pods.get(1).withDerivedIpv6(Lab.IPV6_RANGE), logs);

            assertThat(second.connections()).contains("[fd00:17::11]:6783");
            assertThat(original.connections().lines()).hasSize(2);
            assertThat(original.log()).doesNotContain("fd00", "ERRO");
        }
    }
}
