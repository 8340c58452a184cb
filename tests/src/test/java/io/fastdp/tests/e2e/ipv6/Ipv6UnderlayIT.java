package io.fastdp.tests.e2e.ipv6;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Lab.Underlay;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes on an IPv6 underlay. Each test starts two or three agents. */
@RunsIn({Configuration.VXLAN, Configuration.OPENVSWITCH})
class Ipv6UnderlayIT {

    private static final String RANGE = "--ipalloc-range6=" + Lab.IPV6_RANGE;

    @Test
    void podsTalkInFramesOfFullSizeAndLoseNoneInARestart() {
        try (Cluster cluster = Cluster.start(Lab.open(Underlay.IPV6), 2)) {
            TestPod left = cluster.node(1).pod("left", "10.32.1.1/12");
            TestPod right = cluster.node(2).pod("right", "10.32.2.1/12");
            left.awaitPing(right, cluster::logs);

            assertThat(left.mtu()).as(cluster::logs).isEqualTo(1500 - 70);
            left.run("ping", "-c1", "-W10", "-Mdo", "-s" + (left.mtu() - 28), right.address())
                    .orFail();
            assertThat(cluster.agent(1).http("/status/peers").output()).contains("-> [fd00:17::1", "<- [fd00:17::1");
            assertThat(cluster.node(1)
                            .fastdp("trace", "left", right.address())
                            .orFail()
                            .output())
                    .contains("VXLAN to node02 at fd00:17::12");

            cluster.node(2).awaitSaved(cluster.node(1), left);
            ContinuousPing ping = ContinuousPing.start(left, right);
            cluster.agent(2).kill();
            cluster.relaunch(2).awaitEstablished("fastdp", 1);
            ping.awaitAnswers(10, cluster::logs);
            ping.endWithoutLoss(cluster::logs);
        }
    }

    @Thorough
    @Test
    void nodeWithBothRelaysBetweenNodesWithOneEach() {
        try (Lab lab = Lab.open()) {
            Node four = lab.node(1);
            Node both = lab.node(2, Underlay.BOTH);
            Node six = lab.node(3, Underlay.IPV6);
            Agent middle = both.launch(List.of(four, six));
            List<Agent> ends = List.of(four.launch(List.of(), Lab.ADMIT_NODES), six.launch(List.of(), Lab.ADMIT_NODES));
            ends.forEach(agent -> agent.awaitEstablished("fastdp", 1));
            TestPod left = four.pod("left", "10.32.1.1/12");
            TestPod right = six.pod("right", "10.32.3.1/12");

            left.awaitPing(right, middle::log);
            left.awaitTcp(right, middle::log);
            MulticastTraffic.assertEachOnce(List.of(left, both.pod("middle", "10.32.2.1/12"), right));
            Await.until("the MTU of the path by IPv6", Lab.COMMAND_LIMIT, middle::log, () -> left.mtu() == 1500 - 70);
            ends.forEach(agent -> assertThat(agent.connections().lines()).hasSize(1));
        }
    }

    @Thorough
    @Test
    void nameIsReachedAtItsSecondAddress() throws IOException {
        try (Lab lab = Lab.open(Underlay.BOTH)) {
            Node other = lab.node(2);
            other.launch(List.of(), "--host=" + other.ipv6(), Lab.ADMIT_NODES);
            Path hosts = Files.writeString(
                    lab.directory("names").resolve("hosts"), other.ipv6() + " other\n" + other.address() + " other\n");
            List<String> command = new ArrayList<>(List.of(
                    "env",
                    "FASTDP_JAVA_OPTS=-Djdk.net.hosts.file=" + hosts,
                    Environment.program().toString(),
                    "launch"));
            command.addAll(Agent.flags(lab.node(1)));
            command.add("other");
            Agent agent = Agent.of(lab.node(1), lab.node(1).start("agent", command.toArray(String[]::new)));

            agent.awaitEstablished("fastdp", 1);

            assertThat(agent.log())
                    .containsSubsequence("->[172.17.0.12:6783] attempting", "->[[fd00:17::12]:6783] attempting");
        }
    }

    @Thorough
    @Test
    void pathThatIsTooSmallForIpv6IsLeftToSleeve() {
        try (Lab lab = Lab.open(1280, Underlay.IPV6)) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            List<Agent> agents =
                    nodes.stream().map(node -> node.launch(nodes, RANGE)).toList();
            agents.forEach(agent -> agent.awaitEstablished("sleeve", 1));
            TestPod left = nodes.get(0).pod("left", "10.32.1.1/12").withDerivedIpv6(Lab.IPV6_RANGE);
            TestPod right = nodes.get(1).pod("right", "10.32.2.1/12").withDerivedIpv6(Lab.IPV6_RANGE);

            left.awaitPing(right, agents.get(0)::log);

            assertThat(left.mtu()).isEqualTo(1280);
            left.run("ping", "-c3", "-i0.2", "-W10", "-Mdo", "-s" + (1280 - 48), right.address())
                    .orFail();
            left.awaitTcp(right, agents.get(0)::log);
            assertThat(agents.get(0).connections())
                    .contains("the path carries packets of 1210 octets, and IPv6 needs 1280");
        }
    }

    @Thorough
    @Test
    void hopThatDropsLargePacketsLowersTheMtu() {
        try (Cluster cluster = Cluster.start(Lab.open(Underlay.IPV6), 2)) {
            TestPod left = cluster.node(1).pod("left", "10.32.1.1/12");
            TestPod right = cluster.node(2).pod("right", "10.32.2.1/12");
            left.awaitPing(right, cluster::logs);

            cluster.lab().dropLarger(cluster.node(1), 1400);

            Await.until("the smaller MTU", Lab.COMMAND_LIMIT, cluster::logs, () -> left.mtu() == 1400 - 70);
            left.awaitTcp(right, cluster::logs);
        }
    }

    @Thorough
    @Test
    void doctorNamesTheRuleThatDropsVxlanOfIpv6() {
        try (Cluster cluster = Cluster.start(Lab.open(Underlay.IPV6), 2)) {
            String rule = "-A INPUT -p udp -m udp --dport 6784 -j DROP";
            cluster.node(1).run(("ip6tables-legacy " + rule).split(" ")).orFail();

            assertThat(cluster.node(1).program("doctor", "--timeout=2m").output())
                    .contains("this host's firewall drops incoming UDP 6784", "    " + rule)
                    .doesNotContain("not seen: tunnel packets");
        }
    }
}
