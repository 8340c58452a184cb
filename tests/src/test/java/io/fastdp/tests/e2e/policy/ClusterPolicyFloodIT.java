package io.fastdp.tests.e2e.policy;

import static io.fastdp.tests.lab.kubernetes.KubernetesNode.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftEvents;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.VerdictFlood;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Floods a server while an agent applies changes of cluster policies, NetworkPolicy, labels and pods, none of which alters
 * the verdicts. The rules are ordered so that a packet which sees half of a change gets the wrong one (ADR 67).
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
class ClusterPolicyFloodIT {
    private static final int CHANGES = Environment.number("FASTDP_E2E_FLOODED_CHANGES", 4000);

    @AutoClose
    private final KubernetesNode kubernetes = new KubernetesNode();

    private TestPod client;
    private TestPod server;

    ClusterPolicyFloodIT() throws IOException {}

    @ParameterizedTest(name = "EBPF={0}")
    @ValueSource(booleans = {false, true})
    void nothingLeaksAndNothingIsLost(boolean ebpf) throws Exception {
        kubernetes.putClusterPolicy(
                "last",
                "Baseline",
                1,
                "server",
                "'ingress':[%s]".formatted(rule("Deny", "from", "app", VerdictFlood.FORBIDDEN)));
        putOrderedRules(0);
        kubernetes.launch("EBPF=" + ebpf);
        kubernetes.awaitEnforced();
        client = kubernetes.run("client-0");
        server = kubernetes.run("server-0");
        if (ebpf) {
            Await.until(
                    "the cache",
                    Lab.COMMAND_LIMIT,
                    kubernetes.agent()::log,
                    () -> kubernetes.agent().http("/status").output().contains("eBPF: on for 2"));
        }
        try (NftEvents commits = kubernetes.node().inside(() -> NftEvents.open(NetlinkKernel.host()))) {
            VerdictFlood.assertVerdictsHold(
                    kubernetes.lab(),
                    client.toString(),
                    server.toString(),
                    server.address(),
                    () -> changeUntilDone(commits));
        }
    }

    /** The agent may apply two changes in one update, so its own counter decides when there were enough. */
    private void changeUntilDone(NftEvents commits) throws IOException {
        double goal = updates() + CHANGES;
        for (int step = 0; step % 100 != 0 || updates() < goal; step++) {
            assertThat(step).as(kubernetes.agent()::log).isLessThan(3 * CHANGES);
            commits.receive(Duration.ZERO);
            change(step / 2 % 7, step % 2 == 0);
            // Some changes leave the tables as they are.
            commits.receive(Duration.ofMillis(50));
        }
    }

    private double updates() {
        return kubernetes.agent().metric("fastdp_policy_changes_total");
    }

    /** Each kind of change is made, and then undone. */
    private void change(int kind, boolean isMade) {
        switch (kind) {
            case 0, 1 -> label(client, isMade);
            case 2 -> label(server, isMade);
            case 3 -> putOrderedRules(isMade ? 1 : 0);
            case 4 -> {
                if (isMade) {
                    kubernetes.isolate(
                            "server", "'ingress':[{'ports':[{'protocol':'UDP','port':" + VerdictFlood.ALLOWED + "}]}]");
                } else {
                    kubernetes.api().delete("networkpolicies", "shop", "server");
                }
            }
            case 5 ->
                kubernetes
                        .api()
                        .put(
                                "namespaces",
                                object("{'metadata':{'name':'shop','labels':{"
                                        + (isMade ? "'first':'','second':''" : "") + "}}}"));
            default -> {
                if (isMade) {
                    kubernetes.publishPod("server-1", "10.47.0.1");
                } else {
                    kubernetes.api().delete("pods", "shop", "server-1");
                }
            }
        }
    }

    private void label(TestPod pod, boolean isLabelled) {
        kubernetes.publishLabelledPod(
                pod.toString(), isLabelled ? List.of("first", "second") : List.of(), pod.address());
    }

    /** A peer has both labels or neither. If it had only the second, both verdicts would be reversed. */
    private void putOrderedRules(int variant) {
        String padding = IntStream.range(0, 16)
                .mapToObj(i -> rule("Pass", "%1$s", "unused" + (i + variant), VerdictFlood.ALLOWED))
                .collect(Collectors.joining(","));
        String rules = String.join(
                ",",
                rule("Deny", "%1$s", "first", VerdictFlood.FORBIDDEN),
                rule("Accept", "%1$s", "first", VerdictFlood.ALLOWED),
                padding,
                rule("Accept", "%1$s", "second", VerdictFlood.FORBIDDEN),
                rule("Deny", "%1$s", "second", VerdictFlood.ALLOWED));
        kubernetes.api().put("clusternetworkpolicies", object("""
                {'metadata':{'name':'ordered'},'spec':{'tier':'Admin','priority':1,'subject':{'namespaces':{}},
                    'ingress':[%s],'egress':[%s]}}""".formatted(
                        rules.formatted("from"), rules.formatted("to"))));
    }

    /** Matches the pods that have a label, or whose namespace has it. */
    private static String rule(String action, String peers, String label, int port) {
        String selector = "{'matchExpressions':[{'key':'" + label + "','operator':'Exists'}]}";
        return "{'action':'" + action + "','" + peers + "':[{'pods':{'podSelector':" + selector + "}},{'namespaces':"
                + selector + "}],'protocols':[{'udp':{'destinationPort':{'number':" + port + "}}}]}";
    }
}
