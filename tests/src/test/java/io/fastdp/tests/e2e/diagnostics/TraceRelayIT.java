package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.NotInMain;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code fastdp trace} follows a packet through a relay, and to and from nodes behind NAT. */
@AnyConfiguration
@Thorough
class TraceRelayIT {
    @Test
    void relayInTheKernelIsAStep() {
        try (Cluster cluster = Cluster.startLine()) {
            TestPod right = cluster.node(3).pod("right", "10.32.3.1/12");
            cluster.node(1).pod("left", "10.32.1.1/12").awaitPing(right, cluster::logs);

            String overlay = Environment.encrypts() ? "VXLAN, encrypted," : "VXLAN";
            assertThat(trace(cluster.node(1), "left", right))
                    .containsSubsequence(
                            overlay + " to node02 at",
                            "node02 forwards it over " + overlay + " to node03",
                            "from node02");
        }
    }

    @Test
    @NotInMain("ESP does not pass this NAT.")
    void relayChangesTheOverlayForANodeBehindNat() {
        assertTracedThroughNat("VXLAN", "sleeve", "--no-discovery");
    }

    @Test
    void encryptedPacketsAreSeenBehindNat() {
        assertTracedThroughNat("sleeve, encrypted,", "sleeve, encrypted,", "--no-discovery", SharedPair.PASSWORD);
    }

    /** Node 1 has a public address. Nodes 2 and 3 are behind the routers 4 and 5. */
    private static void assertTracedThroughNat(String outbound, String inbound, String... flags) {
        try (Lab lab = Lab.open()) {
            Node cloud = lab.node(1);
            Node office = behind(lab.node(2), lab.node(4), "192.168.2");
            Node home = behind(lab.node(3), lab.node(5), "192.168.3");
            Agent relay = cloud.launch(List.of(), ObjectArrays.concat(flags, Lab.ADMIT_NODES));
            List<Agent> sites = List.of(office.launch(List.of(cloud), flags), home.launch(List.of(cloud), flags));
            relay.awaitEstablished("sleeve", 2);
            sites.forEach(agent -> agent.awaitEstablished(outbound.equals("VXLAN") ? "fastdp" : "sleeve", 1));
            TestPod left = office.pod("left", "10.32.2.1/12");
            left.awaitPing(cloud.pod("middle", "10.32.1.1/12"), relay::log);
            TestPod right = home.pod("right", "10.32.3.1/12");
            left.awaitPing(right, relay::log);

            assertThat(trace(office, "left", right))
                    .containsSubsequence(
                            outbound + " to node01 at " + cloud.address(),
                            "node01 forwards it over " + inbound + " to node03 at "
                                    + lab.node(5).address(),
                            "from node01");
            assertThat(trace(cloud, "middle", left)).doesNotContain("relay");
            assertThat(trace(office, "left", TestPod.existing(lab, "middle", "10.32.1.1/12")))
                    .contains("from node02");
        }
    }

    /** Moves a node into a private network, which a router masquerades. The router does not pass ESP. */
    private static Node behind(Node node, Node router, String network) {
        node.run("sh", "-ec", "ip link set eth0 down; ip address flush dev eth0; ip link set eth0 name unused")
                .orFail();
        router.run("sh", "-ec", """
                        ip link add lan type veth peer name eth0 netns %1$s
                        ip address add %2$s.1/24 dev lan
                        ip link set lan up
                        ip -n %1$s address add %2$s.2/24 dev eth0
                        ip -n %1$s link set eth0 up
                        ip -n %1$s route add default via %2$s.1
                        sysctl -qw net.ipv4.ip_forward=1
                        nft 'table ip router {
                            chain out { type nat hook postrouting priority 100; oifname eth0 masquerade; }
                            chain pass { type filter hook forward priority 0; meta l4proto esp drop; }
                        }'
                        """.formatted(node.name(), network)).orFail();
        return node;
    }

    /** Returns the output, with lines joined, of a trace that must be answered as predicted. */
    private static String trace(Node node, String source, TestPod destination) {
        String output =
                node.fastdp("trace", source, destination.address()).orFail().output();
        System.out.println(output);
        assertThat(output).contains("arrives, and is answered").doesNotContain("To do:", "not seen", "unclear");
        return output.replaceAll("\\s+", " ");
    }
}
