package io.fastdp.tests.bench.forwarding;

import static io.fastdp.tests.lab.nat.NatCluster.FLAG;
import static io.fastdp.tests.lab.nat.NatCluster.PASSWORD;

import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.wireguard.WireGuardKey;
import io.fastdp.netlink.wireguard.WireGuardPeer;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.bench.TcpPath;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.nat.NatCluster;
import io.fastdp.tests.lab.nat.Sites;
import io.fastdp.tests.lab.nat.Sites.Router;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.PingReport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Measures how fast two homes behind NAT connect and recover, and their throughput beside a hand-built tunnel. */
@OnKernel(LabKernel.QEMU)
class NatTraversalBench {
    private static final Goal QUICK = Goal.atMost(10);
    private static final double PING_INTERVAL = 0.1;
    private static final int HAND_BUILT_PORT = 51_820;
    private static final DateTimeFormatter LOG_PREFIX =
            DateTimeFormatter.ofPattern("'INFO: 'uuuu/MM/dd HH:mm:ss.SSSSSS");
    private static final int LOG_PREFIX_LENGTH = 32;

    /** Nodes 2 and 3 have the flag. Nodes 4 and 5 share their homes and lack it, so node 1 relays them over sleeve. */
    @Test
    void twoHomes() throws IOException {
        try (NatCluster cluster = new NatCluster()) {
            Sites sites = cluster.sites();
            sites.publicNode(1, false);
            sites.home(2, Router.STRICT);
            sites.home(3, Router.STRICT);
            cluster.launch(1, FLAG, PASSWORD);
            cluster.launch(2, FLAG, PASSWORD);
            cluster.awaitTunnel(1, 2);
            measureIntroduction(cluster);
            cluster.awaitTunnel(1, 3);

            measureThroughput(cluster);

            measureOutage(cluster, "a router forgets its mappings", () -> sites.forgetMappings(2), () -> {});
            measureOutage(cluster, "the direct path is blocked", () -> sites.block(2, 3), sites::unblock);
            measureOutage(cluster, "a router gets a new address", () -> sites.readdress(3, "198.18.3.77"), () -> {});
            measureOutage(cluster, "a router changes its ports", () -> sites.changePorts(2), () -> {});
        }
    }

    /** The agent starts first, and logs are polled instead of the API, because all nodes share the emulated CPUs. */
    private static void measureIntroduction(NatCluster cluster) {
        cluster.sites().block(1, 3);
        Agent joining = cluster.launch(3, FLAG, PASSWORD);
        Await.pause(Duration.ofSeconds(10));
        cluster.sites().unblock();
        cluster.node(3).fastdp("connect", Sites.publicAddress(1)).orFail();
        LocalDateTime connected = awaitLogged(joining, "connection added");
        LocalDateTime direct = awaitLogged(joining, "(node02)]: connection fully established");
        LocalDateTime inKernel = awaitLogged(joining, "(node02)] using fastdp");
        record(
                "from the connection to the introducer until the path is direct",
                seconds(Duration.between(connected, direct)));
        Figures.record(
                Subject.CHANGES,
                "NAT traversal: from the connection to the introducer until the kernel carries that path",
                seconds(Duration.between(connected, inKernel)),
                "s");
        cluster.awaitTunnel(2, 3);
    }

    /** Returns the time of the first line with this text. Polling would round it up to a whole second. */
    private static LocalDateTime awaitLogged(Agent agent, String text) {
        Await.until(text, Lab.COMMAND_LIMIT, agent::log, () -> agent.log().contains(text));
        String line = agent.log()
                .lines()
                .filter(each -> each.contains(text))
                .findFirst()
                .orElseThrow();
        return LocalDateTime.parse(line.substring(0, LOG_PREFIX_LENGTH), LOG_PREFIX);
    }

    private static void measureOutage(NatCluster cluster, String fault, Runnable cause, Runnable repair) {
        cluster.awaitTunnel(2, 3);
        cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
        // Agents probe a path more often once they have seen traffic on it.
        RunningCommand ping = cluster.pod(2).startPing(cluster.pod(3), Integer.MAX_VALUE, PING_INTERVAL);
        Await.pause(Duration.ofSeconds(5));
        cause.run();
        Await.pause(Duration.ofSeconds(12));
        cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
        Await.pause(Duration.ofSeconds(1));
        record(
                "outage when " + fault,
                PingReport.interrupt(ping, Lab.COMMAND_LIMIT).longestGapSeconds());
        repair.run();
    }

    private static void measureThroughput(NatCluster cluster) throws IOException {
        for (int number = 4; number <= 5; number++) {
            cluster.sites().housemate(number, number - 2);
            cluster.launch(number, PASSWORD, "--no-discovery");
        }
        cluster.awaitLine(4, 1, "established encrypted +sleeve");
        cluster.awaitLine(5, 1, "established encrypted +sleeve");
        TcpPath direct = new TcpPath("NAT traversal", cluster.pod(2), cluster.pod(3));
        TcpPath relayed = new TcpPath("a relay over sleeve", cluster.pod(4), cluster.pod(5));
        cluster.pod(4).awaitPing(cluster.pod(5), cluster::describe);
        TcpPath handBuilt = handBuilt(cluster);
        TcpPath.measure(direct, handBuilt, relayed);
        direct.recordAgainst(handBuilt, Goal.atLeast(95));
        direct.recordAgainst(relayed);
        cluster.agent(4).stop();
        cluster.agent(5).stop();
    }

    /** A bridge, a VXLAN device and a WireGuard device on nodes 2 and 3. */
    private static TcpPath handBuilt(NatCluster cluster) {
        List<Node> nodes = List.of(cluster.node(2), cluster.node(3));
        List<TestPod> pods = List.of(staticPod(nodes.get(0), 2, 3), staticPod(nodes.get(1), 3, 2));
        List<WireGuardKey> keys = nodes.stream()
                .map(node -> NatCluster.withWireGuard(node, "wg0", (wireGuard, link) -> {
                    wireGuard.generateKey(link, new SecureRandom());
                    wireGuard.setPort(link, HAND_BUILT_PORT);
                    return wireGuard.get(link).publicKey().orElseThrow();
                }))
                .toList();
        for (int own = 0; own < 2; own++) {
            int other = 3 - own;
            WireGuardPeer peer = new WireGuardPeer(
                    keys.get(1 - own),
                    List.of(IpPrefix.parse("192.0.2." + other + "/32")),
                    Optional.of(new InetSocketAddress(Sites.publicAddress(other), HAND_BUILT_PORT)),
                    Duration.ofSeconds(20));
            NatCluster.withWireGuard(nodes.get(own), "wg0", (wireGuard, link) -> {
                wireGuard.put(link, peer);
                return peer;
            });
        }
        pods.get(0).awaitPing(pods.get(1), cluster::describe);
        return new TcpPath("hand-built VXLAN over WireGuard", pods.get(0), pods.get(1));
    }

    private static TestPod staticPod(Node node, int own, int other) {
        TestPod pod = TestPod.create(node.lab(), "static" + own, "10.200.0." + own + "/24");
        Sites.run(node.name(), """
                ip link add wg0 mtu 1432 up type wireguard
                ip address add 192.0.2.%1$d/24 dev wg0
                ip link add br0 up type bridge
                ip link add vx0 mtu 1382 master br0 up type vxlan id 1 local 192.0.2.%1$d remote 192.0.2.%2$d dstport 4789 noudpcsum
                ip link add port0 mtu 1382 master br0 type veth peer name eth0 mtu 1382 netns %3$s
                ip link set port0 up
                ip -n %3$s link set eth0 up
                ip -n %3$s address add %4$s dev eth0
                """.formatted(own, other, pod, pod.cidr()));
        return pod;
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1e3;
    }

    private static void record(String what, double seconds) {
        Figures.record(Subject.CHANGES, "NAT traversal: " + what, seconds, "s", QUICK);
    }
}
