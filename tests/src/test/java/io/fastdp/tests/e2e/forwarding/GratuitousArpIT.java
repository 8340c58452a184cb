package io.fastdp.tests.e2e.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A floating address moves between pods on different nodes, by gratuitous ARP and its IPv6 equivalents. */
@AnyConfiguration
class GratuitousArpIT {
    private static final String FLOATING = "10.45.0.100";
    private static final String FLOATING6 = "fd00::100";
    private static final String TAKEN6 = "fd00::101";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAddressThatMovesIsAnnouncedOnAllNodesAndNotToWhoAnnouncesIt(boolean bySleeve) {
        try (Cluster cluster = bySleeve ? Cluster.startSleeveOnly(2) : Cluster.start(2)) {
            List<Node> nodes = List.of(cluster.node(1), cluster.node(2));
            List<Agent> agents = cluster.agents();
            TestPod owner = nodes.get(0).pod("owner", "10.32.1.1/12");
            TestPod next = nodes.get(1).pod("next", "10.32.2.1/12");
            TestPod client = nodes.get(0).pod("client", "10.32.1.2/12");
            owner.run("ip", "address", "add", FLOATING + "/32", "dev", owner.device())
                    .orFail();
            awaitAnswer(client, FLOATING, cluster);
            RunningCommand atClient = incoming(client);
            RunningCommand atNext = incoming(next);

            owner.run("ip", "address", "del", FLOATING + "/32", "dev", owner.device())
                    .orFail();
            next.run("ip", "address", "add", FLOATING + "/32", "dev", next.device())
                    .orFail();
            announce(next);

            Await.until(
                    "announcement on the other node",
                    Lab.COMMAND_LIMIT,
                    () -> atClient.output() + agents.get(1).log(),
                    () -> atClient.output().contains(next.mac() + " > ff:ff:ff:ff:ff:ff")
                            && atClient.output().contains(FLOATING));
            Await.until(
                    "the new owner's address",
                    Lab.COMMAND_LIMIT,
                    agents.get(0)::log,
                    () -> client.run("ip", "neigh", "show", FLOATING).output().contains(next.mac()));
            Assumptions.assumeFalse(
                    Environment.kernel().equals("uml"), "needs nftables for bridges, which user-mode Linux lacks");
            assertThat(atNext.output()).doesNotContain(next.mac() + " > ff:ff:ff:ff:ff:ff");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void duplicateAddressDetectionFailsOnlyWhileAnotherNodeHasTheAddress(boolean bySleeve) {
        try (Cluster cluster = bySleeve ? Cluster.startSleeveOnly(2) : Cluster.start(2)) {
            TestPod owner = cluster.node(1).pod("owner", "10.32.1.1/12");
            TestPod client = cluster.node(1).pod("client", "10.32.1.2/12");
            TestPod next = cluster.node(2).pod("next", "10.32.2.1/12");
            client.run("ip", "address", "add", "fd00::2/64", "dev", client.device(), "nodad")
                    .orFail();
            for (String address : List.of(FLOATING6, TAKEN6)) {
                owner.run("ip", "address", "add", address + "/64", "dev", owner.device(), "nodad")
                        .orFail();
            }
            announce(owner);
            awaitAnswer(client, FLOATING6, cluster);
            awaitNeighbour(cluster, 2, TAKEN6, owner);
            assertThat(addWithDetection(next, TAKEN6)).contains("dadfailed");

            // Node 2 keeps this entry until the owner's agent next scans its containers.
            awaitNeighbour(cluster, 2, FLOATING6, owner);
            owner.run("ip", "address", "del", FLOATING6 + "/64", "dev", owner.device())
                    .orFail();

            assertThat(addWithDetection(next, FLOATING6)).doesNotContain("dadfailed");
            announce(next);
            Await.until(
                    "the new owner's MAC address at the client",
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> client.run("ip", "neigh", "show", FLOATING6).output().contains(next.mac()));
            awaitAnswer(client, FLOATING6, cluster);
        }
    }

    /** The dead node's claim stays for minutes. Its container has the lower MAC address, which wins other ties. */
    @Test
    void anAddressFailsOverFromADeadNode() {
        try (Cluster cluster = Cluster.start(3)) {
            TestPod owner = cluster.node(1).pod("owner", "10.32.1.1/12");
            TestPod next = cluster.node(2).pod("next", "10.32.2.1/12");
            TestPod near = cluster.node(2).pod("near", "10.32.2.2/12");
            TestPod far = cluster.node(3).pod("far", "10.32.3.1/12");
            owner.run("ip", "address", "add", FLOATING + "/32", "dev", owner.device())
                    .orFail();
            addWithDetection(owner, FLOATING6);
            announce(owner);
            awaitNeighbour(cluster, 2, FLOATING6, owner);
            awaitNeighbour(cluster, 2, FLOATING, owner);
            awaitNeighbour(cluster, 3, FLOATING, owner);

            Node dead = cluster.node(1);
            cluster.lab().unplug(dead);
            cluster.agent(1).kill();
            cluster.lab().remove(dead);

            assertThat(addWithDetection(next, FLOATING6)).doesNotContain("dadfailed");
            next.run("ip", "address", "add", FLOATING + "/32", "dev", next.device())
                    .orFail();
            // An announcement would hide the fault for some seconds, as it deletes the entries until the next audit.
            for (int node : List.of(2, 3)) {
                Await.until(
                        "end of the dead owner's neighbour entry on node " + node,
                        Lab.COMMAND_LIMIT,
                        () -> neighbour(cluster.node(node), FLOATING),
                        () -> neighbour(cluster.node(node), FLOATING).isEmpty());
            }
            for (TestPod client : List.of(near, far)) {
                awaitAnswer(client, FLOATING, cluster);
            }
        }
    }

    /** Setting the MAC address makes the kernel announce all addresses of the interface. */
    private static void announce(TestPod pod) {
        pod.run("sysctl", "-qw", "net.ipv6.conf." + pod.device() + ".ndisc_notify=1")
                .orFail();
        pod.run("ip", "link", "set", pod.device(), "address", pod.mac()).orFail();
    }

    /** Adds an IPv6 address, waits until duplicate address detection ends, and returns the address with its flags. */
    private static String addWithDetection(TestPod pod, String address) {
        pod.run("ip", "address", "add", address + "/64", "dev", pod.device()).orFail();
        Supplier<String> state = () ->
                pod.run("ip", "-o", "address", "show", "to", address).orFail().output();
        Await.until("end of duplicate address detection", Lab.COMMAND_LIMIT, state, () -> {
            String now = state.get();
            return now.contains("dadfailed") || !now.contains("tentative");
        });
        return state.get();
    }

    private static void awaitNeighbour(Cluster cluster, int node, String address, TestPod owner) {
        String mac = owner.mac();
        Await.until(
                "neighbour entry for " + address + " on node " + node,
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> neighbour(cluster.node(node), address).contains(mac));
    }

    private static String neighbour(Node node, String address) {
        return node.run("ip", "neigh", "show", address, "nud", "permanent")
                .orFail()
                .output();
    }

    private static void awaitAnswer(TestPod client, String address, Cluster cluster) {
        Await.until(
                "answer of " + address + " to " + client,
                Lab.COMMAND_LIMIT,
                () -> client.run("ip", "neigh", "show", address).output() + cluster.logs(),
                () -> client.run("ping", "-c", "1", "-W", "1", address).succeeded());
    }

    private static RunningCommand incoming(TestPod pod) {
        RunningCommand capture =
                pod.start("capture", "tcpdump", "-n", "-l", "-e", "-Q", "in", "-i", pod.device(), "arp");
        Await.until(
                "capture",
                Lab.COMMAND_LIMIT,
                capture::errors,
                () -> capture.errors().contains("listening on"));
        return capture;
    }
}
