package io.fastdp.tests.e2e.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MacAddress;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.NotInMain;
import io.fastdp.tests.lab.traffic.FrameCensus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code --isolate-subnets}, all frames arrive within a network, and none outside it. */
@AnyConfiguration
class IsolatedSubnetsIT {
    private static final String FLAG = "--isolate-subnets";
    private static final String IPV6 = "--ipalloc-range6=" + Lab.IPV6_RANGE;

    /** Unowned addresses of both networks and of none, which the source guard lets pass. */
    private static final List<MacAddress> FORGED = Stream.of(
                    "0e:18:0a:20:01:c8", "0e:18:0a:20:02:c8", "02:00:00:00:77:01")
            .map(MacAddress::parse)
            .toList();

    /** Unicast and broadcast between the three ends of red, the two of blue, and the three of the default network. */
    private static final int ARRIVALS = 2 * (6 + 2 + 6);

    private final FrameCensus census = new FrameCensus();
    private final Map<String, TestPod> pods = new LinkedHashMap<>();
    private Cluster cluster;

    @AfterEach
    void close() {
        census.close();
        cluster.close();
    }

    private void populate(int far) {
        pod(1, "red1", "10.32.1.1/24");
        pod(1, "red2", "10.32.1.2/24");
        pod(far, "red3", "10.32.1.3/24");
        pod(1, "blue1", "10.32.2.1/24");
        pod(far, "blue2", "10.32.2.2/24");
        pod(1, "plain1", "10.32.0.9/12");
        pod(far, "plain2", "10.32.1.9/12");
        census.add(cluster.lab(), cluster.node(far).name(), "weave", "plain");
    }

    private void pod(int node, String name, String cidr) {
        TestPod pod = cluster.node(node).pod(name, cidr);
        pods.put(name, pod);
        census.add(cluster.lab(), name, pod.device(), name.replaceAll("\\d", ""));
    }

    private void assertIsolated() {
        pods.get("red1").awaitPing(pods.get("red3"), cluster::logs);
        pods.get("red1").awaitPing(pods.get("red3").withDerivedIpv6(Lab.IPV6_RANGE), cluster::logs);
        pods.keySet().forEach(name -> FORGED.forEach(source -> census.sendAs(name, source)));
        assertIsolatedUntilAllFramesArrive();
    }

    private void assertIsolatedUntilAllFramesArrive() {
        census.within().clear();
        Await.until("all frames within the networks", Lab.COMMAND_LIMIT, () -> census.within() + cluster.logs(), () -> {
            census.send();
            return census.within().size() == ARRIVALS;
        });
        assertThat(census.across()).isEmpty();
    }

    @Test
    @NotInMain("The fast paths do not serve encrypted traffic.")
    void networksStayApartOnTheFastPathsAfterAFlushAndWithoutAgents() {
        cluster = Cluster.start(2, FLAG, IPV6, "--direct-routing", "--ebpf", "--multicast-snooping");
        populate(2);
        RoundTrip.DIRECT.await(cluster.lab(), pods.get("red1"), pods.get("red3"), cluster::logs);
        assertIsolated();

        Node node = cluster.node(1);
        node.run("sh", "-c", "nft list table bridge fastdp-subnets | sed s/fastdp-subnets/saved/ | nft -cf -")
                .orFail();
        node.run("nft", "delete table bridge fastdp-subnets").orFail();
        Await.until(
                "the repair",
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> cluster.agent(1).log().contains("isolates the subnets"));
        cluster.agents().forEach(Agent::kill);

        assertIsolated();
    }

    /** With VXLAN devices, nothing but the containers' ports shows that the node had a network. */
    @Test
    void networksStayApartWhileADeletedBridgeIsReplaced() {
        cluster = Cluster.start(2, FLAG, IPV6, "--no-openvswitch");
        populate(2);
        assertIsolated();

        cluster.node(1).run("ip", "link", "del", "weave").orFail();

        assertIsolatedUntilAllFramesArrive();
        assertThat(cluster.agent(1).log())
                .contains("restarting the agent with new devices")
                .doesNotContain("Removed nftables tables");
    }

    @Thorough
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void networksStayApartThroughARelay(boolean overSleeve) {
        cluster = Cluster.startStar(3, overSleeve ? "sleeve" : "fastdp", FLAG, IPV6, "--no-fastdp=" + overSleeve);
        populate(3);

        assertIsolated();
    }

    @Thorough
    @Test
    @NotInMain("It expects the advice for a network without any protection.")
    void containersOlderThanTheFlagKeepWorkingAndAreNamed() {
        cluster = Cluster.start(2, IPV6);
        populate(2);
        census.send();
        assertThat(census.across()).isNotEmpty();
        assertThat(cluster.node(1).fastdp("doctor").output()).contains("start the agents with " + FLAG);

        cluster.agent(1).stop();
        cluster.relaunchWith(1, FLAG, IPV6).awaitEstablished("fastdp", 1);

        pods.get("red1").awaitPing(pods.get("red3"), cluster::logs);
        // The agent computes its route to a new peer shortly after the connection is established.
        Await.until(
                "an answer from node02",
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> cluster.node(1).fastdp("doctor", "--node=node02").output().contains("node02"));
        assertThat(cluster.node(1).fastdp("doctor").output())
                .contains("(10.32.1.1)", "recreate them", "are open on node02")
                .doesNotContain("(10.32.0.9)");
    }

    @Thorough
    @Test
    void commandsExplainTheIsolation() {
        cluster = Cluster.start(2, FLAG, IPV6);
        populate(2);
        assertIsolated();
        Node node = cluster.node(1);

        for (String source : List.of("10.32.1.1", "10.32.0.9")) {
            CommandResult trace = node.fastdp("trace", source, "10.32.2.2");
            assertThat(trace.output()).contains("the destination in the isolated network 10.32.2.0/24");
            assertThat(trace.status()).isEqualTo(1);
        }
        node.fastdp("trace", "10.32.1.1", "10.32.1.3").orFail();
        assertThat(node.fastdp("trace", "10.32.1.1", "224.0.0.1").orFail().output())
                .contains("arrives at all 2 subscribers; --isolate-subnets keeps it from");
        assertThat(node.fastdp("expose", "net:10.32.1.0/24").errors()).contains("is an isolated network");
        cluster.lab().addNamespace("both");
        node.fastdp("attach", "net:10.32.1.0/24", "both").orFail();
        assertThat(node.fastdp("attach", "net:10.32.2.0/24", "both").errors()).contains("an interface of its own");
        node.fastdp("attach", "--ifname", "second", "net:10.32.2.0/24", "both").orFail();
        for (String other : List.of("red3", "blue2")) {
            TestPod.existing(cluster.lab(), "both", "0.0.0.0/0").awaitPing(pods.get(other), cluster::logs);
        }
    }
}
