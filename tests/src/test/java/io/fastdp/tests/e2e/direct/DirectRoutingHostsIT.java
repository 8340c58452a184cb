package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.AnyKernel;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.SwitchFilter;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Direct routing works with the reverse path filters, firewalls and data paths that hosts have. */
@AnyKernel
@Thorough
class DirectRoutingHostsIT {

    /** The hosts have no exposed address, so their main table has no route to the pods. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void reversePathFilterWithoutAnExposedAddress(int mode) {
        try (DirectCluster cluster = start(node -> DirectCluster.filterReversePaths(node, mode))) {
            assertTalkDirectly(cluster);
        }
    }

    /** The main table routes all pods to the bridge, and everything else to the underlay. */
    @Test
    void strictReversePathFilterWithAnExposedAddress() {
        try (DirectCluster cluster = start(node -> {
            DirectCluster.filterReversePaths(node, 1);
            Lab.ip("-n %s route add default via %s", node, node.lab().ownAddress());
        })) {
            TestPod host = cluster.expose(1);
            cluster.expose(2);

            assertTalkDirectly(cluster);
            assertThat(cluster.ping(host, cluster.pod(2))).isEqualTo(TUNNEL);
            assertThat(cluster.ping(cluster.pod(2), host)).isEqualTo(TUNNEL);
        }
    }

    /** Exposing an address flushes the bridge's neighbour entries, among them that of the probe address. */
    @Test
    void exposingAnAddressCausesNoFallback() {
        try (DirectCluster cluster = DirectCluster.start(2)) {
            cluster.await(DIRECT);
            ContinuousPing ping = ContinuousPing.start(cluster.pod(1), cluster.pod(2));

            cluster.expose(1);

            ping.awaitAnswers(80, cluster::describe);
            ping.endWithoutLoss(cluster::describe);
            assertThat(List.of(cluster.agent(1), cluster.agent(2)))
                    .allMatch(agent -> agent.metric("fastdp_direct_fallbacks_total") == 0);
        }
    }

    @Test
    void reversePathFilterThatBecomesStrict() {
        try (DirectCluster cluster = DirectCluster.start(2)) {
            cluster.await(DIRECT);

            DirectCluster.filterReversePaths(cluster.node(2), 1);

            assertTalkDirectly(cluster);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nft", "legacy"})
    void forwardPolicyDropWithoutAnExposedAddress(String backend) {
        Consumer<Node> dropForwarded = node -> {
            node.run("iptables-" + backend, "-P", "FORWARD", "DROP").orFail();
            node.run("ip6tables-" + backend, "-P", "FORWARD", "DROP").orFail();
        };
        try (DirectCluster cluster =
                start(dropForwarded, "--host-rules=" + backend, "--ipalloc-range6=" + Lab.IPV6_RANGE)) {
            assertTalkDirectly(cluster);
            cluster.await(
                    DIRECT,
                    cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE),
                    cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE));
        }
    }

    @Test
    void firewallThatDropsRoutedPacketsLeavesTrafficInTheTunnel() {
        try (DirectCluster cluster = DirectCluster.start(2)) {
            cluster.await(DIRECT);

            cluster.node(2)
                    .run(
                            "nft",
                            "add table ip site; add chain ip site forward { type filter hook forward priority 10; };"
                                    + " add rule ip site forward iifname eth0 drop")
                    .orFail();

            cluster.await(TUNNEL);
        }
    }

    /** A connection that moves between the paths must not become invalid, and must keep its source address. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void statefulFirewallThatMasqueradesItsUplink(int bridgeCallsIptables) {
        Consumer<Node> prepare = node -> node.run(
                        "sh",
                        "-ec",
                        "sysctl -qw net.bridge.bridge-nf-call-iptables=" + bridgeCallsIptables
                                + "; iptables -t nat -A POSTROUTING -o eth0 -j MASQUERADE"
                                + "; iptables -t mangle -A FORWARD -m conntrack --ctstate INVALID -j DROP")
                .orFail();
        try (DirectCluster cluster = start(prepare)) {
            TestPod from = cluster.pod(1);
            TestPod to = cluster.pod(2);
            cluster.await(DIRECT);
            assertThat(cluster.node(1)
                            .run("sysctl", "-n", "net.bridge.bridge-nf-call-iptables")
                            .output())
                    .startsWith(String.valueOf(bridgeCallsIptables));

            try (TcpStream stream = TcpStream.open(cluster.lab(), from, to)) {
                assertThat(stream.clientAddress()).isEqualTo(from.address());
                cluster.await(DIRECT, stream, from, to);
                try (SwitchFilter filter = SwitchFilter.dropIpv4(cluster.node(1))) {
                    cluster.await(TUNNEL, stream, from, to);
                    assertThat(filter.dropped()).isPositive();
                }
                cluster.await(DIRECT, stream, from, to);
            }
        }
    }

    @Test
    void sleeveNodesRouteDirectlyOnceTheyForward() {
        try (DirectCluster cluster = DirectCluster.of(Cluster.startSleeveOnly(2, DirectCluster.ON))) {
            cluster.node(1).enableForwarding();
            cluster.node(2).run("sysctl", "-qw", "net.ipv4.ip_forward=0").orFail();
            cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(2));
            Await.until(
                    "the reason",
                    Lab.COMMAND_LIMIT,
                    cluster::describe,
                    () -> cluster.agent(1).connections().contains("has not offered"));

            cluster.node(2).enableForwarding();

            assertTalkDirectly(cluster);
        }
    }

    @Test
    void nodesAndPodsWithIpv6Only() {
        try (DirectCluster cluster = DirectCluster.start(
                Lab.open(Lab.Underlay.IPV6), 2, node -> {}, "--ipalloc-range6=" + Lab.IPV6_RANGE, "--ipv6-only")) {
            assertThat(cluster.pod(1).address()).startsWith("fd00:32:");

            assertTalkDirectly(cluster);
        }
    }

    private static DirectCluster start(Consumer<Node> prepare, String... flags) {
        return DirectCluster.start(Lab.open(), 2, prepare, flags);
    }

    private static void assertTalkDirectly(DirectCluster cluster) {
        cluster.await(DIRECT);
        try (TcpStream stream = TcpStream.open(cluster.lab(), cluster.pod(2), cluster.pod(1))) {
            cluster.await(DIRECT, stream, cluster.pod(2), cluster.pod(1));
        }
    }
}
