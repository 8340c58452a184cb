package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** {@code fastdp trace} for a multicast group and the multicast test of {@code fastdp verify}, with real faults. */
@AnyConfiguration
@Thorough
@SuppressWarnings("try") // A membership lasts as long as its block.
class MulticastDiagnosticsIT {
    private static final String GROUP = "239.1.1.1";
    private static final String IPV6_GROUP = "ff05::7:2";
    private static final String SNOOPING = "--multicast-snooping";
    private static final String IPV6 = "--ipalloc-range6=" + Lab.IPV6_RANGE;

    @Test
    void traceNamesTheRelayAndThenSparesIt() {
        try (Cluster cluster = Cluster.startLine(SNOOPING)) {
            Node node = cluster.node(1);
            node.pod("camera", "10.32.1.1/12").addIpv6();
            TestPod viewer = cluster.node(3).pod("viewer", "10.32.3.1/12");
            viewer.addIpv6();

            for (String group : List.of(GROUP, IPV6_GROUP)) {
                try (var _ = GroupMember.join(viewer, group)) {
                    awaitOutput(node, 0, "relayed to node03: 1 subscriber", "trace", "camera", group);
                }
                assertThat(awaitOutput(node, 1, "node02 spared", "trace", "camera", group))
                        .contains("has no subscriber", "nor on node03 behind it");
            }
            assertThat(run(node, 0, "verify")).contains("each subscriber gets each datagram once");
        }
    }

    @Test
    void traceFindsTheWrongInterfaceAtBothEndsAndItsAdviceHelps() {
        try (Cluster cluster = Cluster.start(2)) {
            Node node = cluster.node(1);
            TestPod camera = cluster.node(1).pod("camera", "10.32.1.1/12");
            TestPod viewer = cluster.node(2).pod("viewer", "10.32.2.1/12");
            for (TestPod pod : List.of(camera, viewer)) {
                pod.addIpv6();
                pod.run("sh", "-ec", """
                        ip link add other type veth peer name end
                        ip link set end up
                        ip link set other up
                        ip address add 192.168.9.1/24 dev other
                        ip route replace 224.0.0.0/4 dev other
                        ip -6 route add multicast ff05::/16 dev other table local
                        """).orFail();
            }
            camera.awaitPing(viewer, cluster::logs);

            for (String group : List.of(GROUP, IPV6_GROUP)) {
                try (var _ = GroupMember.join(viewer, "other", group)) {
                    String output = run(node, 1, "trace", "camera", group);

                    assertThat(output).contains("routing table chooses other", "it has joined on other");
                    camera.run("sh", "-ec", output.replaceFirst(".*To do: run '([^']+)'.*", "$1"))
                            .orFail();
                }
                try (var _ = GroupMember.join(viewer, group)) {
                    assertThat(run(node, 0, "trace", "camera", group, "udp", "77"))
                            .contains("snooping passes is off", "viewer reached on node02; no program there listens");
                }
            }
        }
    }

    @Test
    void verifyPassesWithSnoopingAndBothCommandsFindADroppedGroup() {
        try (Cluster cluster = Cluster.start(3, SNOOPING, IPV6)) {
            Node node = cluster.node(1);

            assertThat(awaitOutput(node, 0, "8 of 8 paths to nodes without a subscriber carried no copy", "verify"))
                    .containsPattern("Multicast to 239\\.\\S+ and ff15::\\S+ each subscriber gets each datagram once");

            node.pod("camera", "10.32.1.1/12");
            TestPod viewer = cluster.node(3).pod("viewer", "10.32.3.1/12");
            cluster.node(3).run("nft", """
                    table bridge fault {
                        chain pass { type filter hook forward priority -300; ether daddr 01:00:5e:01:01:01 drop; }
                    }
                    """).orFail();
            try (var _ = GroupMember.join(viewer, GROUP)) {
                awaitOutput(node, 1, "viewer missed on node03; the probe reaches that node", "trace", "camera", GROUP);
            }
            assertThat(run(node, 1, "verify", "--group", GROUP))
                    .contains(
                            "fault: multicast from node01 does not arrive at node03",
                            "fault: multicast from node03 does not arrive at node01",
                            "All 3 pairs of nodes reach each other.");
        }
    }

    @Test
    void forbiddenMulticastIsNamedByTraceAndIsNoFaultInVerify() throws IOException {
        try (KubernetesNode here = new KubernetesNode()) {
            KubernetesNode there = new KubernetesNode(here);
            here.launch("EXTRA_ARGS=--allow-mcast=false");
            there.launch().awaitReady();
            here.awaitEnforced();
            there.awaitStatus("the cluster has none");
            TestPod camera = here.run("camera-0");
            TestPod viewer = there.run("viewer-0");
            camera.awaitPing(viewer, here::status);

            try (var _ = GroupMember.join(viewer, GROUP)) {
                assertThat(run(here.node(), 1, "trace", camera.address(), GROUP))
                        .contains(
                                "agent stops drops all multicast from pods",
                                "missed on " + there.node().name());
            }
            assertThat(here.node().fastdp("verify").output())
                    .contains(
                            "each datagram once", "not sent from " + here.node().name() + " (--allow-mcast=false)")
                    .doesNotContain("fault: multicast");
        }
    }

    @Test
    void secondaryNetworkIsTracedAndVerifiedWithoutItsHostsAndServices() throws IOException {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            List<Agent> agents = nodes.stream()
                    .map(each -> each.launch(
                            nodes, "--secondary", "--ipalloc-range=198.18.0.0/16", "--ipalloc-init=consensus=2"))
                    .toList();
            agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
            Node node = nodes.get(0);
            TestPod camera = node.pod("camera", "198.18.1.1/16");
            TestPod viewer = nodes.get(1).pod("viewer", "198.18.2.1/16");
            camera.run("sh", "-ec", """
                    ip link add primary type veth peer name end
                    ip link set end up
                    ip link set primary up
                    ip address add 192.168.9.1/24 dev primary
                    ip route add default dev primary
                    """).orFail();
            camera.awaitPing(viewer, agents.get(0)::log);

            try (ServerSocket _ = lab.inside(viewer.toString(), () -> new ServerSocket(80))) {
                assertThat(run(node, 0, "trace", "camera", viewer.address(), "tcp", "80"))
                        .doesNotContain("To do", "unclear");
            }
            try (var _ = GroupMember.join(viewer, GROUP)) {
                assertThat(run(node, 0, "trace", "camera", GROUP)).contains("viewer reached");
            }
            assertThat(node.fastdp("trace", "camera", "10.96.0.1", "tcp", "443").errors())
                    .contains("over primary", "only the secondary network");
            assertThat(node.fastdp("trace", node.address(), GROUP).errors()).contains("trace from a pod");
            assertThat(run(node, 0, "verify")).contains("each datagram once", "Outside: does not apply");
        }
    }

    /** Runs a command that must end with this status, and returns its output with lines and columns joined. */
    private static String run(Node node, int status, String... command) {
        CommandResult result = node.fastdp(command);
        System.out.println(result.output());
        assertThat(result.status()).as(result::toString).isEqualTo(status);
        return joined(result);
    }

    /** Repeats a command until it prints a text. Agents flood for some seconds after their start and after a leave. */
    private static String awaitOutput(Node node, int status, String text, String... command) {
        AtomicReference<CommandResult> last = new AtomicReference<>();
        Await.until("'" + text + "'", Lab.COMMAND_LIMIT, () -> String.valueOf(last.get()), () -> {
            last.set(node.fastdp(command));
            return joined(last.get()).contains(text);
        });
        System.out.println(last.get().output());
        assertThat(last.get().status()).as(last.get()::toString).isEqualTo(status);
        return joined(last.get());
    }

    private static String joined(CommandResult result) {
        return result.output().replaceAll("\\s+", " ");
    }
}
