package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.policy.ListedFlows;
import io.fastdp.tests.lab.policy.SeededFlows;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history names exactly the workloads that have talked, and the policy commands use it. */
@AnyConfiguration
class FlowHistoryIT {
    private static final String PORT_BY_NAME = """
            {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: db, namespace: shop},
             spec: {podSelector: {matchLabels: {app: db}}, ingress: [{ports: [{port: main}]}]}}""";

    @Test
    void historyIsExactAndJudgesPolicies() throws IOException {
        try (SeededFlows flows = new SeededFlows()) {
            flows.start(SimulatedKubeProxy::iptables);
            assertExact(flows);
            assertOnlyAPasswordSharesTheHistory(flows);
            assertBlockedIsNeverSuggested(flows);
        }
    }

    @Thorough
    @ParameterizedTest
    @ValueSource(strings = {"EBPF=1", "EBPF=1 DIRECT_ROUTING=1"})
    void fastPathsHideNoConnection(String variables) throws IOException {
        try (SeededFlows flows = new SeededFlows()) {
            flows.start(SimulatedKubeProxy::nftables, variables.split(" "));
            Agent agent = flows.node(1).agent();
            Await.until("the cache", Lab.COMMAND_LIMIT, agent::log, () -> agent.metric("fastdp_ebpf_active") == 1);
            assertExact(flows);
        }
    }

    /** The counters are read before an address is reused. {@code FlowHistoryBench} measures whether the agents do that in time. */
    static void assertExact(SeededFlows flows) throws IOException {
        for (int round = 0; round < 30 && flows.reusedAddresses() < 3; round++) {
            flows.talk();
            flows.replacePod(flows::awaitNamed);
        }
        flows.talk();

        assertThat(flows.reusedAddresses()).isEqualTo(3);
        assertThat(ListedFlows.of(flows.node(1).node(), "-n", "shop", flows.history()))
                .isEqualTo(flows.expected());
    }

    private static void assertOnlyAPasswordSharesTheHistory(SeededFlows flows) throws IOException {
        Node node = flows.node(1).node();
        if (Environment.configuration() == Configuration.MAIN) {
            assertThat(ListedFlows.of(node, "-n", "shop")).isEqualTo(flows.expected());
        } else {
            assertThat(node.fastdp("flows").output())
                    .contains("No answer from node02: remote 'flows' requires a mesh password");
        }
    }

    private static void assertBlockedIsNeverSuggested(SeededFlows flows) throws IOException {
        KubernetesNode first = flows.node(1);
        Node node = first.node();
        first.putClusterPolicy(
                "guard",
                "Admin",
                1,
                "db",
                "'ingress':[{'action':'Deny','from':[" + KubernetesNode.clusterPods("intruder") + "]}]");
        flows.node(2).awaitStatus("Policies: 1,");
        flows.run(flows.node(2), "silent"); // It starts only when the policy is in force.
        TestPod intruder = flows.run(first, "intruder").pod();
        intruder.run(
                "timeout", "2", "bash", "-c", ": >/dev/tcp/" + flows.db().pod().address() + "/8080");
        first.delete(intruder.toString());
        String history = flows.history();

        assertThat(ListedFlows.of(node, "-n", "shop", "--workload", "intruder", "--since", "1d", history))
                .containsOnlyKeys("shop/intruder shop/db 8080/tcp blocked");
        assertThat(ListedFlows.of(node, "-n", "shop", "--outcome", "allowed", history))
                .isEqualTo(flows.expected());
        String suggestion =
                node.fastdp("policy", "suggest", "shop", history).orFail().output();
        assertThat(suggestion).contains("allow-silent").containsOnlyOnce("{app: intruder}");
        Path file = first.lab().directory("flows").resolve("policies.yaml");
        assertThat(node.fastdp(
                                "policy",
                                "check",
                                Files.writeString(file, suggestion).toString(),
                                history)
                        .output())
                .contains("allowed: all " + flows.expected().size() + " flows in the history")
                .endsWith("Verdict: allowed\n");
        CommandResult check = node.fastdp(
                "policy", "check", Files.writeString(file, PORT_BY_NAME).toString(), history);
        assertThat(check.status()).isOne();
        assertThat(check.output())
                .contains("shop/web to shop/db, port 8080/udp: "
                        + flows.expected().get("shop/web shop/db 8080/udp allowed") + " connections, last ")
                .doesNotContain("8080/tcp");
    }
}
