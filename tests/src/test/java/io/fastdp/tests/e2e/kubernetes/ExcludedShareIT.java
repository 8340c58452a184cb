package io.fastdp.tests.e2e.kubernetes;

import static io.fastdp.tests.e2e.kubernetes.ServiceRangeIT.awaitVerdicts;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two nodes, of which the second owns only addresses of a Service range. */
@AnyConfiguration
@Thorough
class ExcludedShareIT {
    @Test
    void servicesAndPoliciesWorkWithIptables() throws IOException {
        assertServicesAndPoliciesWork(SimulatedKubeProxy::iptables, "auto");
    }

    @Test
    void servicesAndPoliciesWorkWithNftables() throws IOException {
        assertServicesAndPoliciesWork(SimulatedKubeProxy::nftables, "nftables");
    }

    static void assertServicesAndPoliciesWork(SimulatedKubeProxy.Mode proxy, String hostRules) throws IOException {
        try (KubernetesNode first = new KubernetesNode()) {
            Lab lab = first.lab();
            KubernetesNode second = new KubernetesNode(first);
            ServiceRangeIT.putRange(first, "kubernetes", "10.40.0.0/13");
            first.launch("EXTRA_ARGS=--host-rules=" + hostRules);
            second.launch("EXTRA_ARGS=--host-rules=" + hostRules).awaitReady();
            first.agent().awaitReady();
            TestPod web = first.run("web");
            TestPod client = second.run("client");
            TestPod stranger = second.run("stranger");
            Node node = second.node();
            Service service = new Service("10.43.0.10", web);
            proxy.serve(first.node(), List.of(service));
            proxy.serve(node, List.of(service));

            assertThat(List.of(client.address(), stranger.address())).allMatch(address -> address.startsWith("10.3"));
            Await.until(
                    "the host's route",
                    Lab.COMMAND_LIMIT,
                    second.agent()::log,
                    () -> node.run("ip", "route")
                            .output()
                            .contains("10.40.0.0/13 dev weave proto 119 scope link src " + node.address()));
            TestPod host = TestPod.existing(lab, node.name(), node.address() + "/24");
            awaitVerdicts(
                    second, new ConnectionAttempts(lab).allowed(client, service).allowed(host, service));
            assertThat(second.agent().page("/status")).doesNotContain("host rules:");

            first.allow("web", "client");

            awaitVerdicts(
                    first, new ConnectionAttempts(lab).allowed(client, service).refused(stranger, service));
            assertThat(node.fastdp("trace", client.address(), service.address(), "tcp", "80")
                            .output())
                    .contains("arrives", "routed via", "forwards it to shop/web");
        }
    }
}
