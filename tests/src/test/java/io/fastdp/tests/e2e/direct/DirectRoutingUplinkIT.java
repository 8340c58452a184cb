package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.TcpStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Direct routing works on nodes that have their address on a bridge or a macvlan. */
@RunsIn(Configuration.VXLAN)
@Thorough
class DirectRoutingUplinkIT {
    /** A host that passes bridged packets to netfilter, and forwards the ports of its uplink to an unused address. */
    private static final String HOST = """
            ip address flush dev eth0
            ip address add %s/16 dev up0
            ip link set up0 up
            sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1
            iptables -t nat -A PREROUTING -i up+ -p tcp ! --dport 6783 -j DNAT --to 192.0.2.1
            ip6tables -t nat -A PREROUTING -i up+ -p tcp -j DNAT --to 2001:db8::1
            nft 'table inet tracked { chain forward { type filter hook forward priority -10;
                ct state untracked meta l4proto tcp drop; }; }'
            """;

    enum Uplink {
        BRIDGE("ip link add up0 type bridge; ip link set eth0 master up0"),
        MACVLAN("ip link add up0 link eth0 type macvlan mode bridge"),
        MACVLAN_ON_A_BRIDGE("ip link add up1 up type bridge; ip link set eth0 master up1;"
                + " ip link add up0 link up1 type macvlan mode bridge");

        private final String commands;

        Uplink(String commands) {
            this.commands = commands;
        }

        void create(Node node) {
            node.run("sh", "-ec", commands + "\n" + HOST.formatted(node.address()))
                    .orFail();
        }
    }

    @ParameterizedTest
    @EnumSource
    void conntrackSeesDirectPacketsOnlyOnTheContainersBridge(Uplink uplink) {
        try (DirectCluster cluster =
                DirectCluster.start(Lab.open(), 2, uplink::create, "--ipalloc-range6=" + Lab.IPV6_RANGE)) {
            assertFragmentsAndTcpPass(cluster, cluster.pod(1), cluster.pod(2));
            assertFragmentsAndTcpPass(
                    cluster,
                    cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE),
                    cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE));
        }
    }

    private static void assertFragmentsAndTcpPass(DirectCluster cluster, TestPod from, TestPod to) {
        cluster.await(DIRECT, from, to);
        from.run("ping", "-c1", "-W10", "-s4000", to.address()).orFail();
        try (TcpStream stream = TcpStream.open(cluster.lab(), from, to)) {
            cluster.await(DIRECT, stream, from, to);
        }
    }
}
