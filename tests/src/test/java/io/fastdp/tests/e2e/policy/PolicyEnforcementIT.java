package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import io.fastdp.tests.cni.Plugin.Answer;
import io.fastdp.tests.deploy.Monitoring;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.NewConnectionStream;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Network policies stay enforced through failures of the agent and the API server, and through changes to the host's
 * firewall.
 */
@AnyConfiguration
class PolicyEnforcementIT {
    private static final int ENOUGH = 100;

    @Test
    void policiesHoldWhileAgentsComeAndGo() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes.allow("db", "web");
            kubernetes.launch();
            kubernetes.awaitEnforced();
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            TestPod other = kubernetes.run("other-0");
            web.awaitPing(db, kubernetes::status);

            try (NewConnectionStream allowed = new NewConnectionStream(web, db, 5000);
                    NewConnectionStream refused = new NewConnectionStream(other, db, 5001)) {
                allowed.awaitMore(ENOUGH);
                for (Agent.End end : List.of(Agent.End.TERM, Agent.End.KILL)) {
                    end.of(kubernetes.agent());
                    allowed.awaitMore(ENOUGH);
                    kubernetes.launch();
                    kubernetes.awaitEnforced();
                    allowed.awaitMore(ENOUGH);
                }

                assertThat(refused.end()).as("of " + refused.tried()).isZero();
                assertThat(allowed.end()).isEqualTo(allowed.tried());
            }
        }
    }

    /** A ping that goes on is one connection to the kernel. */
    @Test
    void connectionEndsWhenItIsForbiddenAndTheOperatorSeesIt() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes.allow("db", "web");
            Agent agent = kubernetes.launch("EXTRA_ARGS=--strict-policies");
            kubernetes.awaitEnforced();
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            web.awaitPing(db, kubernetes::status);
            try (RunningCommand ping = web.startPing(db, 10_000, 0.1)) {
                Await.until(
                        "answers",
                        Lab.COMMAND_LIMIT,
                        ping::output,
                        () -> ping.output().contains("bytes from"));

                kubernetes.allow("db", "other");

                awaitLine(
                        agent,
                        "ICMP connection from " + web.address() + " to " + db.address()
                                + " blocked by Weave NPC: shop/web-0 to shop/db-0, ingress isolated by shop/db: no rule matches");
            }
            // On eth0 the address would become the pod's own as soon as the agent scans its containers.
            web.run("ip", "address", "add", "10.32.99.99/32", "dev", "lo").orFail();
            web.run("ping", "-c1", "-W1", "-I10.32.99.99", db.address());
            awaitLine(agent, "blocked by Weave NPC: pod shop/web-0 does not have the address 10.32.99.99");
            assertThat(metrics(kubernetes))
                    .contains("weavenpc_blocked_connections_total{dport=\"0\",protocol=\"icmp\"}");

            // A peer that does not answer, so that there is a connection to count.
            agent.request("POST", "/connect?peer=127.0.0.1:9").orFail();
            // Only an agent with --direct-routing or --multicast-snooping has the metrics of that flag.
            Set<String> asked = Monitoring.ours().metrics().stream()
                    .filter(name -> !name.matches("fastdp_(direct|multicast|ebpf|nat_traversal|fixed|task)_.*"))
                    .collect(Collectors.toSet());
            assertThat(asked).isNotEmpty();
            Await.until(
                    "all that alerts and dashboard ask for: " + asked,
                    Lab.COMMAND_LIMIT,
                    () -> metrics(kubernetes),
                    () -> metrics(kubernetes)
                            .lines()
                            .map(line -> line.replaceAll("[{ ].*", ""))
                            .collect(Collectors.toSet())
                            .containsAll(asked));
        }
    }

    private static String metrics(KubernetesNode kubernetes) {
        return kubernetes
                .node()
                .run(
                        "bash",
                        "-c",
                        "exec 3<>/dev/tcp/127.0.0.1/6781; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; cat <&3")
                .output();
    }

    private static void awaitLine(Agent agent, String text) {
        Await.until(text, Lab.COMMAND_LIMIT, agent::log, () -> agent.log().contains(text));
    }

    @Test
    void whatOthersChangeInTheHostsFilterIsRepaired() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Node node = kubernetes.node();
            kubernetes.allow("db", "web");
            kubernetes.launch();
            kubernetes.awaitEnforced();
            TestPod db = kubernetes.run("db-0");
            TestPod other = kubernetes.run("other-0");
            assertThat(other.reaches(db)).isFalse();

            for (String change : List.of(
                    "nft flush ruleset",
                    "nft delete table inet fastdp-policy",
                    "sysctl -qw net.bridge.bridge-nf-call-iptables=0")) {
                node.run(change.split(" ")).orFail();

                Await.until(
                        "repair after " + change,
                        Lab.COMMAND_LIMIT,
                        () -> kubernetes.status() + kubernetes.agent().log(),
                        () -> node.run("nft", "list", "table", "inet", "fastdp-policy")
                                        .succeeded()
                                && node.run("sysctl", "-n", "net.bridge.bridge-nf-call-iptables")
                                        .output()
                                        .startsWith("1"));
                assertThat(other.reaches(db)).as(change).isFalse();
            }
            assertThat(kubernetes.agent().log())
                    .contains("nft has changed the network policy tables", "bridge-nf-call-iptables was 0");
        }
    }

    @Test
    void podBeginsClosedWhereItIsNotKnownYet() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes.allow("db", "web");
            kubernetes.launch();
            kubernetes.awaitEnforced();
            TestPod web = kubernetes.run("web-0");

            TestPod late = kubernetes.attach("late-0");

            assertThat(web.reaches(late)).isFalse();
            kubernetes.publishPod("late-0", late.address());
            web.awaitPing(late, kubernetes::status);
        }
    }

    @Test
    void podCannotBeginWhileItsPoliciesAreUnknown() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes
                    .api()
                    .failing(request ->
                            request.contains("networkpolicies") ? Optional.of(Fault.status(403)) : Optional.empty());
            Agent agent = kubernetes.launch();
            agent.awaitAnswer();
            kubernetes.awaitStatus("list and watch on networkpolicies");
            kubernetes.lab().addNamespace("web-0");

            Answer answer = kubernetes.add("web-0");

            assertThat(answer.output())
                    .contains("network policies are not enforced for this pod yet", "networkpolicies");
            assertThat(agent.http("/status").succeeded()).isFalse();
        }
    }

    @Test
    void controllerBesideTheAgentStaysInCharge() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Node node = kubernetes.node();
            kubernetes.allow("db", "web");
            kubernetes
                    .api()
                    .put(
                            "pods",
                            KubernetesNode.object("{'metadata':{'namespace':'kube-system','name':'weave-net-x'},'spec':"
                                    + "{'hostNetwork':true,'nodeName':'" + node.name()
                                    + "','containers':[{'name':'weave'},{'name':'weave-npc'}]},'status':{}}"));
            kubernetes.launch();
            kubernetes.awaitStatus("Status: enforced by weave-npc of pod kube-system/weave-net-x");

            Await.until(
                    "rules that lead to it",
                    Lab.COMMAND_LIMIT,
                    () -> WeaveNpcTakeoverIT.leftovers(node)
                            + kubernetes.agent().log(),
                    () -> WeaveNpcTakeoverIT.leftovers(node).contains("-j WEAVE-NPC\n"));
            awaitBridgeType(kubernetes.agent(), "bridge");
            assertThat(node.run("nft", "list", "tables").output()).doesNotContain("fastdp-policy");
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            assertThat(web.reaches(db)).as("its chains are empty").isFalse();

            kubernetes.api().delete("pods", "kube-system", "weave-net-x");

            kubernetes.awaitEnforced();
            awaitBridgeType(kubernetes.agent(), "vxlan");
            web.awaitPing(db, kubernetes::status);
            assertThat(kubernetes.run("other-0").reaches(db)).isFalse();
        }
    }

    /** A node without openvswitch has VXLAN devices only while {@code weave-npc} is not in charge. */
    private static void awaitBridgeType(Agent agent, String type) {
        String line = Environment.usesOpenvswitch() ? "Service: network-policy" : "BridgeType: " + type;
        Await.until(
                line,
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> agent.http("/status").output().contains(line));
    }

    /** By {@code kubectl rollout undo}: our tables would close the pods that come, of which they never hear. */
    @Test
    void nextControllerGetsANodeWithoutTablesOfOurs() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Node node = kubernetes.node();
            kubernetes.allow("db", "web");
            kubernetes.launch();
            kubernetes.awaitEnforced();
            kubernetes
                    .api()
                    .put(
                            "daemonsets",
                            KubernetesNode.object("{'metadata':{'namespace':'kube-system','name':'weave-net'},'spec':"
                                    + "{'template':{'spec':{'containers':[{'name':'weave'},{'name':'weave-npc'}]}}}}"));

            Agent.End.TERM.of(kubernetes.agent());

            assertThat(node.run("nft", "list", "tables").output()).doesNotContain("fastdp-policy");
            assertThat(WeaveNpcTakeoverIT.leftovers(node)).contains("-j WEAVE-NPC\n");
            assertThat(node.lab().directory(node.name()).resolve("weavedata.db"))
                    .as("what Weave Net reads its addresses from")
                    .isNotEmptyFile();
        }
    }

    /** By {@code kubectl apply} of its manifest. If ours comes again all the same, nothing was open meanwhile. */
    @Test
    void lossOfTheRightToSeeWhatComesNextHandsOverAndOpensNothing() throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Node node = kubernetes.node();
            kubernetes.allow("db", "web");
            kubernetes.launch();
            kubernetes.awaitEnforced();
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            TestPod other = kubernetes.run("other-0");
            web.awaitPing(db, kubernetes::status);
            Path note = kubernetes.lab().directory(node.name()).resolve("weavedaemonset-read");
            Await.until("a note of the right", Lab.COMMAND_LIMIT, kubernetes.agent()::log, () -> Files.exists(note));
            kubernetes
                    .api()
                    .failing(request ->
                            request.contains("daemonsets") ? Optional.of(Fault.status(403)) : Optional.empty());

            try (NewConnectionStream refused = new NewConnectionStream(other, db, 5001)) {
                refused.awaitMore(1);
                Agent.End.TERM.of(kubernetes.agent());
                assertThat(node.run("nft", "list", "tables").output()).doesNotContain("fastdp-policy");
                assertThat(WeaveNpcTakeoverIT.leftovers(node)).contains("-j WEAVE-NPC\n");

                kubernetes.launch();
                kubernetes.awaitEnforced();

                web.awaitPing(db, kubernetes::status);
                String blocked = "shop/other-0 to shop/db-0, ingress isolated by shop/db: no rule matches";
                Await.until(
                        blocked,
                        Lab.COMMAND_LIMIT,
                        kubernetes.agent()::log,
                        () -> kubernetes.agent().log().contains(blocked));
                assertThat(refused.end()).as("of " + refused.tried()).isZero();
            }
            assertThat(kubernetes.agent().log()).doesNotContain("ERRO");
        }
    }
}
