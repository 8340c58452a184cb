package io.fastdp.tests.e2e.diagnostics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.direct.SwitchFilter;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code fastdp trace}, {@code verify} and {@code capture} follow packets that are routed directly. */
@RunsIn(Configuration.VXLAN)
@Thorough
class TraceDirectRoutingIT {
    private static final String DIRECT = "routed directly to node02";
    private static final String ANSWERED = "arrives, and is answered";

    @Test
    void traceNamesThePathAndWhatDropsThePacket() throws IOException {
        try (Cluster cluster = start()) {
            Node here = cluster.node(1);
            Node there = cluster.node(2);
            TestPod left = attach(here, "left");
            TestPod right = attach(there, "right");
            awaitPaths(cluster.lab(), left, right);
            for (String address : List.of(
                    right.address(), right.withDerivedIpv6(Lab.IPV6_RANGE).address())) {
                assertThat(trace(here, "left", address))
                        .contains(ANSWERED, DIRECT, "routed directly from node01")
                        .doesNotContain("VXLAN", " - - ");
            }
            assertCaptured(here, left, right);

            filter(there, "iifname eth0 tcp dport 80 counter drop");
            assertThat(trace(here, "left", right.address(), "tcp", "80")).contains(": arrives", DIRECT);
            filter(there, "iifname weave tcp dport 80 counter drop");
            assertThat(trace(here, "left", right.address(), "tcp", "80"))
                    .contains("is lost: nftables refuses it", "from node01");

            left.run("sysctl", "-qw", "net.ipv4.ip_default_ttl=255").orFail();
            assertThat(trace(here, "left", right.address())).contains(ANSWERED, "the sender's TTL is 255", "VXLAN");
            left.run("sysctl", "-qw", "net.ipv4.ip_default_ttl=64").orFail();

            try (SwitchFilter filter = SwitchFilter.dropIpv4(here)) {
                Await.until(
                        "the fallback",
                        Lab.COMMAND_LIMIT,
                        cluster::logs,
                        () -> cluster.agent(1).connections().contains("no reply"));
                assertThat(trace(here, "left", right.address()))
                        .contains(ANSWERED, "in the tunnel: probes get no reply");
                assertThat(filter.dropped()).isPositive();
            }
        }
    }

    @Test
    void verifyTestsTheDirectPathAndTheTunnel() {
        try (Cluster cluster = start()) {
            TestPod left = attach(cluster.node(1), "left");
            TestPod right = attach(cluster.node(2), "right");
            awaitPaths(cluster.lab(), left, right);

            assertThat(cluster.node(1).fastdp("verify").orFail().output())
                    .contains("Direct routing: used by 1 pair of nodes; the tunnels work, too");

            dropVerifyProbes(cluster.node(2), "iifname vethwe-direct");
            assertThat(cluster.node(1).fastdp("verify").output())
                    .startsWith("fault: nothing from node01 arrives at node02")
                    .contains("the tunnels work, too");

            cluster.node(2).run("nft", "delete table bridge fault").orFail();
            // Blocking the tunnel's ports would end the connection.
            dropVerifyProbes(cluster.node(2), "iifname != vethwe-direct");
            CommandResult broken = cluster.node(1).fastdp("verify");
            assertThat(broken.output())
                    .as(broken::toString)
                    .contains("fault: in the tunnel, which ARP and broadcasts need, nothing from node01");
            assertThat(broken.status()).isOne();
        }
    }

    @Test
    void traceFollowsPoliciesAndServices() throws IOException {
        try (KubernetesNode here = new KubernetesNode()) {
            KubernetesNode there = new KubernetesNode(here);
            here.allow("db", "web");
            for (KubernetesNode each : List.of(here, there)) {
                forward(each.node());
                each.launch("DIRECT_ROUTING=1");
            }
            here.awaitEnforced();
            there.awaitEnforced();
            TestPod web = here.run("web-0");
            TestPod job = here.run("job-0");
            TestPod db = there.run("db-0");
            TestPod free = there.run("free-0");
            awaitPath(here.lab(), job, free);
            awaitPath(here.lab(), web, db);
            SimulatedKubeProxy.iptables(here.node(), List.of(new Service("10.96.0.1", List.of(db, free))));

            assertThat(trace(here.node(), job + "", db.address(), "tcp", "8080"))
                    .contains("is lost: policies", DIRECT);
            assertThat(trace(here.node(), web + "", db.address(), "tcp", "8080"))
                    .contains(": arrives", DIRECT);
            for (String protocol : List.of("tcp", "udp")) {
                assertThat(trace(here.node(), web + "", "10.96.0.1", protocol, "80"))
                        .contains(": arrives", DIRECT);
            }
            filter(there.node(), "iifname weave tcp dport 8080 counter drop");
            assertThat(trace(here.node(), web + "", "10.96.0.1", "tcp", "80")).contains("is lost: nftables refuses it");
            assertThat(trace(here.node(), here.node().address(), free.address()))
                    .contains("the host itself sends it");
        }
    }

    private static Cluster start() {
        Lab lab = Lab.open();
        forward(lab.node(1));
        forward(lab.node(2));
        return Cluster.start(lab, 2, "--direct-routing", "--ipalloc-range6=" + Lab.IPV6_RANGE);
    }

    /** Attaches a new pod, which gets an address of each IP version. */
    private static TestPod attach(Node node, String name) {
        node.lab().addNamespace(name);
        String ipv4 = node.fastdp("attach", name)
                .orFail()
                .output()
                .lines()
                .findFirst()
                .orElseThrow();
        return TestPod.existing(node.lab(), name, ipv4 + "/12");
    }

    private static void forward(Node node) {
        node.run(
                        "sysctl",
                        "-qw",
                        "net.ipv4.ip_forward=1",
                        "net.ipv6.conf.all.forwarding=1",
                        "net.bridge.bridge-nf-call-iptables=1",
                        "net.ipv4.conf.all.rp_filter=1")
                .orFail();
    }

    private static void awaitPaths(Lab lab, TestPod from, TestPod to) {
        awaitPath(lab, from, to);
        awaitPath(lab, from.withDerivedIpv6(Lab.IPV6_RANGE), to.withDerivedIpv6(Lab.IPV6_RANGE));
    }

    private static void awaitPath(Lab lab, TestPod from, TestPod to) {
        RoundTrip.DIRECT.await(lab, from, to, () -> "");
    }

    private static void filter(Node node, String rule) {
        node.run(
                        "nft",
                        "table inet fault { chain in-forward { type filter hook forward priority 0; %s; }; }"
                                .formatted(rule))
                .orFail();
    }

    private static void dropVerifyProbes(Node node, String from) {
        node.run(
                        "nft",
                        "table bridge fault { chain in-forward { type filter hook forward priority -200; " + from
                                + " oifname vethwepl* udp dport 6799 drop; }; }")
                .orFail();
    }

    private static void assertCaptured(Node node, TestPod from, TestPod to) throws IOException {
        Path file = node.lab().directory("capture").resolve("left.pcapng");
        var ping = from.startPing(to, 100, 0.1);
        node.fastdp("capture", "left", "--packets=24", "-w", file.toString()).orFail();
        assertThat(Files.readString(file, ISO_8859_1))
                .as(ping::errors)
                .contains("node01 eth0")
                .doesNotContain("vethwe-x");
    }

    /** Returns the output, with lines joined, of a trace whose observation must match its prediction. */
    private static String trace(Node node, String... arguments) {
        CommandResult result = node.fastdp(
                Stream.concat(Stream.of("trace"), Stream.of(arguments)).toArray(String[]::new));
        System.out.println(result.output());
        assertThat(result.output()).as(result::toString).isNotEmpty().doesNotContain("predict", "not seen", "unclear");
        return result.output().replaceAll("\\s+", " ");
    }
}
