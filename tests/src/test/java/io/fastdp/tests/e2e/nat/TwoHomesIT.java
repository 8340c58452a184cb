package io.fastdp.tests.e2e.nat;

import static io.fastdp.tests.lab.nat.NatCluster.DEVICE;
import static io.fastdp.tests.lab.nat.NatCluster.FLAG;
import static io.fastdp.tests.lab.nat.NatCluster.PASSWORD;
import static io.fastdp.tests.lab.nat.NatCluster.VXLAN_DEVICES;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SavedRuleset;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.nat.NatCluster;
import io.fastdp.tests.lab.nat.Sites;
import io.fastdp.tests.lab.nat.Sites.Router;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Two homes with the same private address talk directly with {@code --nat-traversal}, and no router ever sees a pod's
 * packet. Node 2 has openvswitch and a strict router. Node 3 has VXLAN devices, and two routers that accept unsolicited
 * packets. The tests share the cluster, so those that change it for good come last.
 */
@Thorough
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TwoHomesIT {
    private static NatCluster cluster;

    @BeforeAll
    static void start() {
        cluster = new NatCluster();
        cluster.sites().publicNode(1, false);
        cluster.sites().home(2, Router.STRICT);
        cluster.sites().behindCarrier(3, Router.OPEN);
        cluster.capture(Sites.INTERNET, Sites.router(2), "home3");
        cluster.launch(1, FLAG, PASSWORD);
        cluster.launch(2, FLAG, PASSWORD);
        cluster.launch(3, FLAG, PASSWORD, VXLAN_DEVICES);
    }

    @BeforeEach
    void awaitDirectPath() {
        cluster.awaitTunnel(2, 3);
        cluster.awaitTunnel(1, 2);
        cluster.awaitTunnel(1, 3);
        cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
    }

    @AfterEach
    void noRouterHasSeenCleartext() {
        cluster.assertNoCleartext();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String tunnelAddress(int node) {
        return Sites.run(cluster.node(node).name(), "ip -4 -o address show " + DEVICE)
                .replaceAll("(?s).* inet ([0-9.]+).*", "$1");
    }

    @Test
    @Order(1)
    void kernelsCarryTheTrafficAndTheDiagnosticsSaySo() {
        assertThat(cluster.pingWithoutAgents(2, 3)).as("passes the public node").isFalse();
        assertThat(cluster.pingWithoutAgents(3, 1)).isTrue();

        assertThat(cluster.line(2, 3)).contains("wireguard=" + Sites.publicAddress(3) + ":6785");
        Await.until(
                "the MTU of WireGuard",
                Lab.COMMAND_LIMIT,
                cluster::describe,
                () -> cluster.pod(2).mtu() == 1382);
        cluster.pod(2).awaitTcp(cluster.pod(3), cluster::describe);
        assertThat(cluster.agent(2).http("/status").output()).contains("NATTraversal: on; 2 nodes through WireGuard\n");
        assertThat(cluster.agent(2).page("/status/peers")).doesNotContain("247.67.");
        assertThat(cluster.agent(2).metric("fastdp_peers_reached{path=\"wireguard\"}"))
                .isEqualTo(2);
        assertThat(cluster.agent(2).metric("fastdp_failed_connections")).isZero();
        for (int number = 1; number <= 3; number++) {
            assertThat(DoctorRuns.findings(cluster.doctor(number)))
                    .startsWith(DoctorRuns.HEALTHY)
                    .doesNotContain("NAT");
        }
        assertThat(cluster.node(2)
                        .fastdp(
                                "trace",
                                cluster.pod(2).address(),
                                cluster.pod(3).address())
                        .orFail()
                        .output()
                        .replaceAll("\\s+", " "))
                .contains("arrives, and is answered", "VXLAN in WireGuard to node03 at " + Sites.publicAddress(3));
    }

    @Test
    @Order(2)
    void restartsAndTheDeathOfThePublicNodeLoseNoPacket() {
        cluster.node(3).awaitSaved(tunnelAddress(2), cluster.pod(2));
        cluster.node(2).awaitSaved(tunnelAddress(3), cluster.pod(3));
        ContinuousPing ping = ContinuousPing.start(cluster.pod(2), cluster.pod(3));

        Agent.End.TERM.of(cluster.agent(2));
        cluster.relaunch(2);
        awaitDirectPath();
        Agent.End.KILL.of(cluster.agent(3));
        cluster.relaunch(3);
        awaitDirectPath();
        Sites.run(Sites.INTERNET, "ip link set site1 down");
        try {
            // The path is held or not, depending on whether the connection or the heartbeats time out first.
            Await.until(
                    "the loss of node 1",
                    Lab.COMMAND_LIMIT,
                    cluster::describe,
                    () -> !cluster.line(2, 1).contains("established"));
            ping.awaitAnswers(100, cluster::describe);
        } finally {
            Sites.run(Sites.INTERNET, "ip link set site1 up");
        }

        ping.endWithoutLoss(cluster::describe);
    }

    @Test
    @Order(3)
    void tunnelLeadsOnlyToTheAgentAndOnlyFromTheAgent() throws IOException {
        Node node = cluster.node(2);
        String there = tunnelAddress(3);
        try (ServerSocket service = cluster.node(3).inside(() -> new ServerSocket(2222))) {
            assertThat(connects(node.name(), there, 6783)).isTrue();
            assertThat(connects(node.name(), there, service.getLocalPort())).isFalse();
        }
        assertThat(node.run("ping", "-c1", "-W1", there).succeeded()).isFalse();

        // Neither a pod nor a host on the LAN gets in, even with masquerading and without the agent's table.
        TestPod pod = cluster.pod(2);
        node.fastdp("expose", "10.40.0.200/12").orFail();
        pod.run("ip", "route", "replace", "default", "via", "10.40.0.200").orFail();
        Sites.run(Sites.router(2), "ip route add 247.67.0.0/20 via 192.168.1.10");
        node.run("nft", "table ip host { chain source { type nat hook postrouting priority 100; masquerade; }; }")
                .orFail();
        assertThat(SavedRuleset.assertLoadsAtBoot(node)).content().contains("fastdp-wireguard");
        pod.run("ping", "-c1", "-s8", "-W10", Sites.publicAddress(1)).orFail();
        cluster.signal("STOP");
        try {
            node.run("nft", "delete table ip fastdp-wireguard").orFail();
            assertThat(connects(pod.toString(), there, 6783)).isFalse();
            assertThat(connects(Sites.router(2), there, 6783)).isFalse();
            assertForgedVxlanIsRefused(there);
        } finally {
            cluster.signal("CONT");
            node.run("nft", "delete table ip host").orFail();
            Sites.run(Sites.router(2), "ip route delete 247.67.0.0/20");
        }
        Await.until(
                "the restored table",
                Lab.COMMAND_LIMIT,
                cluster::describe,
                () -> node.run("nft", "list", "table", "ip", "fastdp-wireguard").succeeded());
    }

    private static boolean connects(String namespace, String address, int port) {
        return cluster.lab().inside(namespace, () -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, port), 1500);
                return true;
            } catch (IOException refused) {
                return false;
            }
        });
    }

    /** The router of node 2 poses as a peer. Nothing but the IPsec policies is left to refuse that. */
    private static void assertForgedVxlanIsRefused(String peer) {
        Node node = cluster.node(2);
        InetSocketAddress target = new InetSocketAddress(tunnelAddress(2), 6784);
        long before = node.xfrmErrors("XfrmInTmplMismatch");
        Sites.run(node.name(), "sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.wan.rp_filter=0");
        Sites.run(Sites.router(2), "ip address add " + peer + "/32 dev lo");
        try {
            cluster.lab().inside(Sites.router(2), () -> {
                try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(peer, 0))) {
                    socket.send(new DatagramPacket(new byte[64], 64, target));
                    return true;
                }
            });
            Await.until(
                    "a refused packet",
                    Lab.COMMAND_LIMIT,
                    node::policies,
                    () -> node.xfrmErrors("XfrmInTmplMismatch") > before);
        } finally {
            Sites.run(Sites.router(2), "ip address delete " + peer + "/32 dev lo");
            Sites.run(node.name(), "sysctl -qw net.ipv4.conf.all.rp_filter=1");
        }
    }

    @Test
    @Order(4)
    void nothingLeavesInCleartextWhateverIsRemoved() {
        List<String> faults = List.of(
                "ip rule delete table 6790",
                "ip link set " + DEVICE + " down; ip xfrm policy flush; nft flush ruleset",
                "ip link delete " + DEVICE);
        for (String fault : faults) {
            cluster.signal("STOP");
            try {
                for (int number = 2; number <= 3; number++) {
                    Sites.run(cluster.node(number).name(), fault);
                    assertThat(cluster.pod(number).reaches(cluster.pod(5 - number)))
                            .as(fault)
                            .isFalse();
                }
            } finally {
                cluster.signal("CONT");
            }
            cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
            awaitDirectPath();
        }
    }

    @Test
    @Order(5)
    void blockedPathIsRelayedInTheKernelAndReturns() {
        cluster.sites().block(2, 3);
        try {
            cluster.awaitLine(2, 3, "relayed .* via node01 reason=hole punching has failed, although");
            assertThat(cluster.pingWithoutAgents(2, 3))
                    .as("passes the public node")
                    .isTrue();
        } finally {
            cluster.sites().unblock();
        }
        awaitDirectPath();
    }

    @Test
    @Order(6)
    void newMappingsPortsAndAddressesAreFollowed() {
        cluster.sites().forgetMappings(2);
        cluster.pod(3).awaitPing(cluster.pod(2), cluster::describe);
        cluster.sites().readdress(2, "198.18.2.77");

        cluster.awaitLine(3, 2, "established .* wireguard=198.18.2.77:");
        awaitDirectPath();
        assertThat(cluster.pingWithoutAgents(2, 3)).as("passes the public node").isFalse();

        cluster.sites().changePorts(2);

        cluster.awaitLine(1, 2, "established .* wireguard=\\S+:20\\d{3}");
        cluster.pod(3).awaitPing(cluster.pod(2), cluster::describe);
    }

    @Test
    @Order(7)
    void removingTheFlagAndResettingRemoveEverything() {
        cluster.agent(2).stop();
        cluster.launch(2, PASSWORD);
        cluster.awaitLine(2, 1, "established encrypted +sleeve");
        cluster.awaitLine(3, 2, "relayed .* reason=the other node does not answer");
        cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
        assertThat(DoctorRuns.findings(cluster.doctor(2)))
                .startsWith(DoctorRuns.HEALTHY)
                .contains(FLAG);

        cluster.agent(3).kill();
        cluster.node(3).fastdp("reset", "--force", cluster.statePrefix(3)).orFail();
        cluster.agent(1).kill();
        cluster.node(1)
                .fastdp("hand-back", "--name=" + cluster.node(1).peerName(), cluster.statePrefix(1))
                .orFail();

        for (Node node : cluster.lab().nodes()) {
            assertThat(Sites.run(node.name(), "ip link; ip rule; ip route show table all; nft list tables"))
                    .doesNotContain(DEVICE, "247.67.", "wireguard");
        }
    }
}
