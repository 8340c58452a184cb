package io.fastdp.tests.e2e.policy;

import static io.fastdp.tests.lab.kubernetes.KubernetesNode.clusterPods;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.MainSmoke;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Two agents enforce Deny rules without the gaps that NetworkPolicy may leave, and their tools name those rules. */
@AnyConfiguration
@MainSmoke
class ClusterPolicyIT {
    private static final int PORT = 5000;

    @AutoClose
    private final KubernetesNode first = new KubernetesNode();

    private final KubernetesNode second = new KubernetesNode(first);

    ClusterPolicyIT() throws IOException {}

    @Test
    void denyHasNoGaps() throws IOException {
        first.allow("shut", "nobody");
        first.putClusterPolicy("db", "Admin", 1, "db", """
                'ingress':[{'action':'Accept','from':[%s]},
                    {'name':'others','action':'Deny','from':[{'namespaces':{}}]}]""".formatted(clusterPods("web")));
        first.putClusterPolicy("nodes", "Admin", 2, "web", "'egress':[{'action':'Deny','to':[{'nodes':{}}]}]");
        first.api()
                .failing(request ->
                        Optional.of(Fault.status(403)).filter(it -> request.contains("clusternetworkpolicies")));
        first.launch();
        second.launch();
        first.awaitEnforced();
        first.awaitStatus("Policies: 1,");
        assertThat(first.agent().http("/status").output())
                .containsIgnoringWhitespaces("must grant list and watch on clusternetworkpolicies");
        first.api().failing(request -> Optional.empty());
        for (KubernetesNode each : List.of(first, second)) {
            each.awaitStatus("Policies: 3,");
            each.awaitEnforced();
            each.agent().awaitEstablished("fastdp", 1);
        }
        TestPod db = first.run("db-0");
        TestPod free = first.run("free-0");
        TestPod web = first.run("web-0");

        assertNewPodIsDeniedUntilItIsKnown(db, free);
        assertNodesAreDeniedOnAllAddresses(web, free);
        assertToolsNameTheRule(db, free);
    }

    private void assertNewPodIsDeniedUntilItIsKnown(TestPod db, TestPod free) throws IOException {
        second.publishPod("web-1", "");
        TestPod fresh = second.attach("web-1");
        Service own = new Service("10.96.0.1", db);
        SimulatedKubeProxy.iptables(first.node(), List.of(own));
        assertVerdicts(attempts()
                .allowed(fresh, free, PORT)
                .refused(fresh, db, PORT)
                .refused(free, db, PORT)
                .refused(db, own)
                .allowed(db, db, PORT + 1)
                .allowed(second.bridge(), db, PORT)
                .allowed(first.bridge(), db, PORT));

        second.publishPod("web-1", fresh.address());

        assertVerdicts(attempts().allowed(fresh, db, PORT));
    }

    private void assertNodesAreDeniedOnAllAddresses(TestPod web, TestPod free) throws IOException {
        ConnectionAttempts attempts = attempts().allowed(web, free, PORT).allowed(first.bridge(), web, PORT);
        for (TestPod host : List.of(first.bridge(), second.bridge(), listed(first.node()), listed(second.node()))) {
            attempts.refused(web, host, PORT).allowed(free, host, PORT);
        }
        assertVerdicts(attempts);
        Lab.ip("-n %s address add fe80::1/64 dev weave nodad", first.node());
        for (TestPod pod : List.of(free, web)) {
            pod.run("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=0").orFail();
            Lab.ip("-n %s address add fe80::%d/64 dev eth0 nodad", pod, pod.equals(web) ? 2 : 3);
        }
        free.run("ping", "-c", "1", "-w", "30", "fe80::1%eth0").orFail();
        assertThat(web.run("ping", "-c", "1", "-W", "1", "fe80::1%eth0").succeeded())
                .as("link-local")
                .isFalse();
    }

    private void assertToolsNameTheRule(TestPod db, TestPod free) {
        String rule = "denied by Admin policy db spec.ingress[1] (others)";
        for (String text : List.of(
                "blocked by Weave NPC: shop/free-0 to shop/db-0, ingress " + rule,
                "shop/web-0 to node node01, egress denied by Admin policy nodes spec.egress[0]")) {
            Await.until(
                    text,
                    Lab.COMMAND_LIMIT,
                    first.agent()::log,
                    () -> first.agent().log().contains(text));
        }
        assertThat(first.agent().http("/metrics").orFail().output())
                .contains(
                        "fastdp_policy_denied_connections_total{direction=\"ingress\",policy=\"db\",rule=\"others\",tier=\"Admin\"}");
        CommandResult toPod = first.node().fastdp("trace", free.address(), db.address(), "tcp", String.valueOf(PORT));
        assertThat(toPod.output()).containsIgnoringWhitespaces(rule);
        for (Node node : List.of(first.node(), second.node())) {
            assertThat(first.node()
                            .fastdp("policy", "explain", "--json", "web-0", node.address(), "22")
                            .toString())
                    .contains("{\"tier\":\"Admin\",\"policy\":\"nodes\",\"index\":0,\"action\":\"Deny\"}");
            assertThat(first.node()
                            .fastdp("trace", "shop/web-0", node.address(), "tcp", "22")
                            .output())
                    .containsIgnoringWhitespaces("denied by Admin policy nodes spec.egress[0]");
        }
    }

    private ConnectionAttempts attempts() {
        return new ConnectionAttempts(first.lab());
    }

    private void assertVerdicts(ConnectionAttempts attempts) throws IOException {
        assertThat(attempts.mismatches()).as(() -> first.agent().log()).isEmpty();
    }

    private static TestPod listed(Node node) {
        return TestPod.existing(node.lab(), node.name(), node.address() + "/24");
    }
}
