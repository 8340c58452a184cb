package io.fastdp.tests.e2e.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Two dual-stack nodes. Node 1 has a victim, its client and a near sender, and node 2 has a far sender. */
final class GuardedCluster implements AutoCloseable {
    static final String IPV6 = "--ipalloc-range6=" + Lab.IPV6_RANGE;

    static final String LIST = "nft list table bridge fastdp-sources; nft list table netdev fastdp-sources";

    final Cluster cluster;
    final TestPod victim;
    final TestPod client;
    final TestPod near;
    final TestPod far;

    GuardedCluster(Cluster cluster) {
        this.cluster = cluster;
        try {
            victim = cluster.node(1).pod("victim", "10.32.1.1/12");
            client = cluster.node(1).pod("client", "10.32.1.2/12");
            near = cluster.node(1).pod("near", "10.32.1.3/12");
            far = cluster.node(2).pod("far", "10.32.2.1/12");
            far.awaitPing(victim, cluster::logs);
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    static GuardedCluster start() {
        return new GuardedCluster(Cluster.start(2, IPV6));
    }

    /** Lists a node's tables; blank if it has none. */
    static String table(Node node) {
        return node.run("sh", "-c", LIST).output();
    }

    /** Whether all of a node's tables have an owner for an IPv4 or MAC address. User-mode Linux has only one table. */
    static boolean isOwned(Node node, String address) {
        String set = address.contains(":") ? "owned-mac" : "owned-ipv4";
        return (Environment.kernel().equals("uml") ? Stream.of("bridge") : Stream.of("bridge", "netdev"))
                .allMatch(family -> node.run(
                                "nft", "get", "element", family, "fastdp-sources", set, "{ " + address + " }")
                        .succeeded());
    }

    void awaitOwned(String address, boolean owned) {
        for (Node node : cluster.lab().nodes()) {
            await(
                    address + (owned ? " with" : " without") + " an owner on " + node,
                    () -> isOwned(node, address) == owned);
        }
    }

    void await(String what, BooleanSupplier condition) {
        Await.until(what, Lab.COMMAND_LIMIT, () -> table(cluster.node(1)) + cluster.logs(), condition);
    }

    void assertVictimKeepsItsTraffic() {
        assertKeepsItsTraffic(victim, victim.mac());
    }

    /** Sends every forgery from both nodes, and checks after each that the client's next packet is answered. */
    void assertKeepsItsTraffic(TestPod target, String mac) {
        awaitOwned(target.address(), true);
        awaitOwned(mac, true);
        for (Forgery forgery : Forgery.values()) {
            TestPod addressed = addressed(target, forgery);
            client.awaitPing(addressed, cluster::logs);
            for (TestPod sender : List.of(near, far)) {
                forgery.send(cluster.lab(), sender, mac, target, client);

                assertThat(isDiverted(forgery, sender, addressed, mac))
                        .as("%s from %s", forgery, sender)
                        .isFalse();
                assertThat(client.ping(addressed, 1, 1).lost())
                        .as("loss after %s from %s", forgery, sender)
                        .isZero();
            }
        }
    }

    /** The target under the address that a forgery claims. */
    static TestPod addressed(TestPod target, Forgery forgery) {
        return forgery.claim().equals("ndp") ? target.withDerivedIpv6(Lab.IPV6_RANGE) : target;
    }

    /** Whether a redirect has reached the client, or a neighbour or forwarding entry of the target leads to the sender. */
    boolean isDiverted(Forgery forgery, TestPod sender, TestPod target, String mac) {
        if (forgery == Forgery.ICMP_REDIRECT) {
            return client.run("nstat", "-as", "IcmpInRedirects")
                    .orFail()
                    .output()
                    .contains("IcmpInRedirects");
        }
        if (!forgery.claim().equals("mac")) {
            return client.run("ip", "neigh", "show", target.address())
                    .orFail()
                    .output()
                    .contains(sender.mac());
        }
        Node node = cluster.node(sender == far ? 2 : 1);
        return port(node, mac).equals(port(node, sender.mac()));
    }

    private static Optional<LinkIndex> port(Node node, String mac) {
        return Lab.routing(
                        node.name(),
                        route -> route.fdb()
                                .get(route.links().get("weave").orElseThrow().index(), MacAddress.parse(mac)))
                .map(FdbEntry::port);
    }

    /** The permanent neighbour entry that a node has derived from the agents' announcements; blank if it has none. */
    String announced(int node, String address) {
        return cluster.node(node)
                .run("ip", "neigh", "show", address, "nud", "permanent")
                .orFail()
                .output();
    }

    /** Adds an address in a pod, and has the kernel announce all of its addresses. */
    static void addAddress(TestPod pod, String address) {
        pod.run("ip", "address", "add", address + "/32", "dev", pod.device()).orFail();
        setMac(pod, pod.mac());
    }

    static void setMac(TestPod pod, String mac) {
        pod.run("ip", "link", "set", pod.device(), "address", mac).orFail();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
