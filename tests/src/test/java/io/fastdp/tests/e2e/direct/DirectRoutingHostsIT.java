package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.SwitchFilter;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Direct routing works with the reverse path filters, firewalls and data paths that hosts have. */
@RunsIn(Configuration.VXLAN)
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

    /** None of these rules affects the tunnel's inner packets. They are added after the probes have proven the path. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "iptables -I FORWARD -i eth0 -j DROP; ip6tables -I FORWARD -i eth0 -j DROP",
                "iptables -t nat -A PREROUTING -i eth0 -p tcp ! --dport 6783 ! --sport 6783 -j DNAT --to 192.0.2.1",
                "nft 'table inet vpn { chain restore { type filter hook prerouting priority mangle;"
                        + " ct state established meta mark set ct mark & 0x00ff0000; }; }'",
                "nft 'table inet firewalld { chain back { type filter hook prerouting priority 10;"
                        + " iifname eth0 meta l4proto tcp fib saddr . mark . iif oif missing drop; }; }'",
                "nft 'table netdev edge { chain in { type filter hook ingress device eth0 priority -500;"
                        + " ip saddr 10.0.0.0/8 drop; ip6 saddr fd00:32::/32 drop; }; }'"
            })
    void rulesForTheCardDoNotAffectDirectPackets(String command) {
        Consumer<Node> prepare = node -> {
            DirectCluster.filterReversePaths(node, 1);
            node.run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=1", "net.bridge.bridge-nf-call-ip6tables=1")
                    .orFail();
        };
        try (DirectCluster cluster = start(prepare, "--ipalloc-range6=" + Lab.IPV6_RANGE)) {
            cluster.await(DIRECT);

            cluster.lab().nodes().forEach(node -> node.run("sh", "-ec", command).orFail());

            assertTalkDirectly(cluster);
            TestPod from = cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE);
            TestPod to = cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE);
            try (TcpStream stream = TcpStream.open(cluster.lab(), from, to)) {
                cluster.await(DIRECT, stream, from, to);
            }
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
    void sleeveNodesRouteDirectlyWithoutIpForwarding() {
        try (DirectCluster cluster = DirectCluster.of(Cluster.startSleeveOnly(2, DirectCluster.ON))) {
            cluster.lab()
                    .nodes()
                    .forEach(node ->
                            node.run("sysctl", "-qw", "net.ipv4.ip_forward=0").orFail());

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

    /** The policy is optional, so that the tunnel works without keys, and on kernels without ESP. */
    @Test
    void ipsecPolicyOfOneHostKeepsBothDirectionsInTheTunnel() {
        try (DirectCluster cluster = DirectCluster.start(2)) {
            String policy = "src %s dst %s dir out"
                    .formatted(cluster.node(1).address(), cluster.node(2).address());
            cluster.await(DIRECT);

            Lab.ip("-n %s xfrm policy add %s tmpl proto esp level use", cluster.node(1), policy);

            cluster.await(TUNNEL);
            cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(2));
            assertThat(cluster.agent(1).connections()).contains("IPsec policy");

            Lab.ip("-n %s xfrm policy delete %s", cluster.node(1), policy);
            cluster.await(DIRECT);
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
