package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No packet is lost while agents restart, die, or gain and lose the flag. The nodes have a strict reverse path filter and
 * drop forwarded packets by default, so a direct packet is lost as soon as its receiver no longer expects it.
 */
@RunsIn(Configuration.VXLAN)
@Thorough
class DirectRoutingRestartIT {
    /** Longer than the 30 s for which a node accepts the direct packets of a silent peer, at 20 pings per second. */
    private static final int PINGS_UNTIL_ALL_EXPIRED = 760;

    private static DirectCluster start(String... flags) {
        Consumer<Node> prepare = node -> {
            DirectCluster.filterReversePaths(node, 1);
            node.run("iptables", "-P", "FORWARD", "DROP").orFail();
        };
        return DirectCluster.start(Lab.open(), 2, prepare, flags);
    }

    @Test
    void restartedAgentAdoptsItsRules() {
        try (DirectCluster cluster = start()) {
            cluster.await(DIRECT);
            ContinuousPing ping = ContinuousPing.start(cluster.pod(1), cluster.pod(2));
            try (TcpStream stream = TcpStream.open(cluster.lab(), cluster.pod(2), cluster.pod(1))) {

                for (Agent.End end : List.of(Agent.End.TERM, Agent.End.KILL)) {
                    cluster.node(1).awaitSaved(cluster.node(2), cluster.pod(2));
                    end.of(cluster.agent(1));
                    cluster.relaunch(1);
                    cluster.await(DIRECT, stream, cluster.pod(2), cluster.pod(1));
                    ping.awaitAnswers(60, cluster::describe);
                }
            }

            ping.endWithoutLoss(cluster::describe);
        }
    }

    @Test
    void deadAgentLeavesTrafficInTheTunnel() {
        try (DirectCluster cluster = start()) {
            cluster.await(DIRECT);
            cluster.node(1).awaitSaved(cluster.node(2), cluster.pod(2));
            ContinuousPing ping = ContinuousPing.start(cluster.pod(1), cluster.pod(2));

            cluster.agent(1).kill();

            ping.awaitAnswers(PINGS_UNTIL_ALL_EXPIRED, cluster::describe);
            assertThat(cluster.ping(cluster.pod(2), cluster.pod(1))).isEqualTo(TUNNEL);
            cluster.relaunch(1);
            cluster.await(DIRECT);
            ping.endWithoutLoss(cluster::describe);
        }
    }

    @Test
    void flagIsAddedAndRemovedNodeByNode() {
        try (DirectCluster cluster = start(DirectCluster.OFF)) {
            cluster.await(TUNNEL);
            ContinuousPing ping = ContinuousPing.start(cluster.pod(1), cluster.pod(2));
            try (TcpStream stream = TcpStream.open(cluster.lab(), cluster.pod(2), cluster.pod(1))) {

                restartEach(cluster, ping, DirectCluster.ON);
                cluster.await(DIRECT, stream, cluster.pod(2), cluster.pod(1));
                restartEach(cluster, ping, DirectCluster.OFF);
                cluster.await(TUNNEL, stream, cluster.pod(2), cluster.pod(1));

                for (Node node : cluster.lab().nodes()) {
                    Await.until(
                            "removal of direct routing from " + node,
                            Lab.COMMAND_LIMIT,
                            () -> DirectRoutingState.of(node) + cluster.describe(),
                            () -> DirectRoutingState.of(node).isEmpty());
                }
                stream.awaitProgress(cluster::describe);
            }
            ping.endWithoutLoss(cluster::describe);
        }
    }

    private static void restartEach(DirectCluster cluster, ContinuousPing ping, String flag) {
        for (int number = 1; number <= 2; number++) {
            Agent.End.TERM.of(cluster.agent(number));
            cluster.relaunch(number, flag);
            ping.awaitAnswers(60, cluster::describe);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"reset", "hand-back"})
    void removalLeavesNothing(String command) {
        try (DirectCluster cluster = start("--ipalloc-range6=" + Lab.IPV6_RANGE)) {
            Node node = cluster.node(1);
            cluster.await(DIRECT);
            assertThat(DirectRoutingState.of(node)).isNotEmpty();

            node.program(command).orFail();

            assertThat(DirectRoutingState.of(node)).isEmpty();
            assertThat(node.run("sh", "-c", "iptables-save; ip6tables-save; nft list ruleset")
                            .output())
                    .doesNotContainIgnoringCase("weave", "fastdp");
            assertThat(node.run("ip", "neighbour", "show", "nud", "permanent").output())
                    .isEmpty();
        }
    }
}
