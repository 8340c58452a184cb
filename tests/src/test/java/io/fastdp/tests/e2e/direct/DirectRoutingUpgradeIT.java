package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Upgrades from the release 290da586, which routes direct packets through the host, and rolls back to it. */
@RunsIn(Configuration.VXLAN)
@Thorough
@Needs(Need.PREVIOUS_RELEASE)
class DirectRoutingUpgradeIT {
    /** What only that release adds to a node. */
    private static final String FORMER =
            "(ip6?|bridge) table .*|.*(lookup|table) 678[345].*|.*PERMANENT.*|.*src_valid_mark";

    @ParameterizedTest
    @EnumSource(names = {"TERM", "KILL"})
    void nodesOfDifferentReleasesUseTheTunnelAndLoseNothing(Agent.End end) {
        Lab lab = Lab.open();
        Consumer<Node> prepare = node -> {
            node.enableForwarding();
            DirectCluster.filterReversePaths(node, 1);
        };
        try (DirectCluster cluster = DirectCluster.start(lab, 2, prepare)) {
            cluster.await(DIRECT);
            ContinuousPing ping = ContinuousPing.start(cluster.pod(1), cluster.pod(2));

            replace(cluster, 1, end, () -> cluster.relaunch(1, Releases.program(Need.PREVIOUS_RELEASE)));
            cluster.await(TUNNEL);
            cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(2));
            replace(cluster, 2, end, () -> cluster.relaunch(2, Releases.program(Need.PREVIOUS_RELEASE)));
            awaitRoutedByTheHosts(cluster);
            assertThat(DirectRoutingState.of(cluster.node(1))).anyMatch(line -> line.matches(FORMER));

            replace(cluster, 1, end, () -> cluster.relaunch(1));
            cluster.await(TUNNEL);
            cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(2));
            replace(cluster, 2, end, () -> cluster.relaunch(2));
            cluster.await(DIRECT);

            ping.awaitAnswers(20, cluster::describe);
            ping.endWithoutLoss(cluster::describe);
            for (Node node : lab.nodes()) {
                assertThat(DirectRoutingState.of(node)).isNotEmpty().noneMatch(line -> line.matches(FORMER));
                assertThat(node.forwardingEntries()).noneMatch(entry -> entry.matches(".* vethwe-direct .*static.*"));
                assertThat(node.run("sh", "-c", "iptables-save; nft list table ip fastdp")
                                .output())
                        .containsIgnoringCase("weave")
                        .doesNotContainPattern("10.32.0.0/12 (-d|ip daddr) 10.32.0.0/12 (-j ACCEPT|accept)");
            }
        }
    }

    private static void replace(DirectCluster cluster, int number, Agent.End end, Runnable relaunch) {
        cluster.node(number).awaitSaved(cluster.node(3 - number), cluster.pod(3 - number));
        end.of(cluster.agent(number));
        relaunch.run();
    }

    /** Each host takes one from the TTL. */
    private static void awaitRoutedByTheHosts(DirectCluster cluster) {
        String to = cluster.pod(2).address();
        Await.until(
                "the direct path of the earlier release",
                Lab.COMMAND_LIMIT,
                cluster::describe,
                () -> cluster.pod(1)
                        .run("ping", "-n", "-c1", "-W1", to)
                        .output()
                        .contains(" ttl=62 "));
    }
}
