package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.HostInterference;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** {@code fastdp doctor} reports each of a series of uncommon host faults first. Takes minutes. */
@RunsIn(Configuration.VXLAN)
@Thorough
class DoctorRareFaultsIT {
    private static final String[] FLAGS = {"--host-rules=nftables", "--no-fastdp", Lab.ADMIT_NODES};
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final SoftAssertions all = new SoftAssertions();

    @Test
    void whileTheAgentRuns() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            node.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
            Agent agent = node.launch(List.of(other), FLAGS);
            Agent neighbour = other.launch(List.of(node), FLAGS);
            agent.awaitEstablished("sleeve", 1);
            neighbour.awaitEstablished("sleeve", 1);
            node.fastdp("expose").orFail();
            TestPod kept = node.pod("kept");
            TestPod pod = node.pod("one");
            assertThat(doctor(node)).as(agent::log).startsWith(DoctorRuns.HEALTHY);

            pod.run("ip", "route", "flush", "dev", pod.device()).orFail();
            expect(node, "error: ethwe in container netns:one has an address, but no route");
            pod.run("ip", "link", "set", pod.device(), "down").orFail();
            expect(node, "error: ethwe in container netns:one is down");
            node.removePodsBut(kept);

            ofTheFilter(node);
            ofTheSettings(node, other);
            all.assertAll();
            ofOthers(lab);
        }
    }

    /** Of which some are of no harm while it mends them. */
    @Test
    void whileNoAgentRuns() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            node.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
            Agent agent = node.launch(List.of(other), FLAGS);
            other.launch(List.of(node), FLAGS).awaitEstablished("sleeve", 1);
            agent.awaitEstablished("sleeve", 1);
            TestPod pod = node.pod("one");
            TestPod far = other.pod("far");
            pod.awaitPing(far, agent::log);
            agent.stop();
            expect(node, "critical: no agent is running; containers cannot reach other nodes");

            shell(node, "ip neigh flush dev weave nud permanent");
            expect(node, "critical: another program removed 2 neighbour entries from weave");
            shell(node, "ip link set " + HostInterference.POD_PORT + " nomaster");
            expect(node, "critical: vethwepl");
            shell(node, "ip link del vethwe-bridge");
            expect(node, "critical: vethwe-bridge is missing, so containers cannot reach other nodes");
            shell(node, "ip link del weave");
            expect(node, "critical: the bridge weave is missing, so containers have no connectivity");
        }
        all.assertAll();
    }

    /** Of addresses: of two nodes that gave the same, and of one that is gone. */
    @Test
    void ofAddresses() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            Agent agent = node.launch(List.of(other), FLAGS);
            Agent neighbour = other.launch(List.of(node), FLAGS);
            neighbour.awaitEstablished("sleeve", 1);
            agent.awaitEstablished("sleeve", 1);
            TestPod pod = node.pod("one");
            TestPod far = other.pod("far");
            pod.awaitPing(far, agent::log);

            lab.cut(node, other);
            neighbour.kill();
            agent.stop();
            Agent next = node.launch(List.of(), FLAGS);
            next.awaitReady();
            await(node, "is unreachable and owns");
        }
    }

    @Test
    void ofTheCluster() throws IOException {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes.node().run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
            kubernetes.launch().awaitReady();
            assertThat(doctor(kubernetes)).startsWith(DoctorRuns.HEALTHY);

            kubernetes.api().failing(request -> Optional.of(new FakeApiServer.Fault(200, "", 5000)));
            all.assertThat(doctor(kubernetes)).doesNotContain("API server");

            kubernetes.api().failing(request -> Optional.of(FakeApiServer.Fault.status(403)));
            all.assertThat(doctor(kubernetes))
                    .startsWith("error: the agent cannot use the API server")
                    .contains("ClusterRole");
            kubernetes.api().close();
            all.assertThat(doctor(kubernetes))
                    .startsWith("error: the agent cannot use the API server")
                    .contains("check that it is reachable");
        }
        all.assertAll();
    }

    private static String doctor(KubernetesNode kubernetes) {
        Node node = kubernetes.node();
        return DoctorRuns.findings(node.run(
                "env",
                "FASTDP_KUBE_API=" + kubernetes.api().uri(),
                Environment.program().toString(),
                "doctor",
                "--host-root=" + node.lab().directory("host"),
                "--db-prefix=" + node.lab().directory(node.name()).resolve("weave")));
    }

    private void ofTheFilter(Node node) {
        shell(
                node,
                "nft add table inet f && nft 'add chain inet f forward { type filter hook forward priority 0; policy drop; }'");
        expect(node, "critical: table inet f of nftables drops forwarded packets");
        shell(node, "nft delete table inet f");
        shell(node, "iptables-legacy -P FORWARD DROP");
        expect(node, "critical: iptables-legacy drops forwarded packets (FORWARD policy)");
        shell(node, "iptables-legacy -P FORWARD ACCEPT");
    }

    private void ofTheSettings(Node node, Node other) {
        shell(node, "iptables-legacy -t nat -N KUBE-SERVICES");
        shell(node, "sysctl -qw net.bridge.bridge-nf-call-iptables=0");
        expect(node, "error: pods cannot reach services whose backends are on this node");
        shell(node, "sysctl -qw net.bridge.bridge-nf-call-iptables=1; iptables-legacy -t nat -X KUBE-SERVICES");

        shell(node, "sysctl -qw net.ipv4.conf.all.rp_filter=1");
        shell(other, "ip address add 10.32.0.77/32 dev lo");
        other.start("strangers", "ping", "-i", "0.2", "-I", "10.32.0.77", node.address());
        expect(node, "error: rp_filter drops packets");
        shell(node, "sysctl -qw net.ipv4.conf.all.rp_filter=0");
        shell(other, "ip address del 10.32.0.77/32 dev lo");
    }

    private void ofOthers(Lab lab) {
        Node node = lab.node(1);
        Node clone = lab.node(3);
        Agent copied = clone.launch(
                List.of(node, lab.node(2)),
                "--no-fastdp",
                "--name=" + lab.node(2).peerName());
        await(clone, "has a duplicate peer name");
        expect(
                clone,
                "critical: the node at 172.17.0.12:6783 has a duplicate peer name, probably because the machine was cloned");
        all.assertAll();
        copied.kill();
    }

    private static void shell(Node node, String line) {
        node.run("sh", "-c", line).orFail();
    }

    private void expect(Node node, String first) {
        all.assertThat(doctor(node)).startsWith(first);
    }

    private void await(Node node, String what) {
        Await.until(what, LIMIT, () -> doctor(node), () -> doctor(node).contains(what));
    }

    private static String doctor(Node node, String... more) {
        List<String> command = new ArrayList<>(List.of(
                "doctor", "--db-prefix=" + node.lab().directory(node.name()).resolve("weave")));
        command.addAll(List.of(more));
        CommandResult outcome = node.fastdp(command.toArray(String[]::new));
        return DoctorRuns.findings(outcome) + outcome.errors();
    }
}
