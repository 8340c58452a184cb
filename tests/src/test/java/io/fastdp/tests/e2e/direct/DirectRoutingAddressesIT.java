package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Direct paths follow the containers' addresses. Hosts, gateways and masqueraded connections keep the tunnel. */
@RunsIn(Configuration.VXLAN)
@Thorough
class DirectRoutingAddressesIT {
    private static DirectCluster cluster;
    private static Lab lab;
    private static List<TestPod> hosts;

    @BeforeAll
    static void start() {
        cluster = DirectCluster.start(Lab.open(), 3, node -> {
            node.enableForwarding();
            DirectCluster.filterReversePaths(node, 1);
        });
        lab = cluster.lab();
        hosts = List.of(cluster.expose(1), cluster.expose(2), cluster.expose(3));
    }

    @BeforeEach
    void awaitDirectPaths() {
        cluster.await(DIRECT, cluster.pod(1), cluster.pod(2));
        cluster.await(DIRECT, cluster.pod(2), cluster.pod(3));
        cluster.await(DIRECT, cluster.pod(3), cluster.pod(1));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void handAssignedAddressIsFollowedFromNodeToNode() {
        String cidr = "10.44.7.7/12";
        for (int number : List.of(2, 3, 1, 2)) {
            Node node = cluster.node(number);
            TestPod moving = node.pod("moving", cidr);

            for (int other = 1; other <= 3; other++) {
                cluster.await(other == number ? TUNNEL : DIRECT, cluster.pod(other), moving);
            }

            node.detach(moving);
            lab.removeNamespace(moving.toString());
        }
    }

    @Test
    void addressesOutsideTheRangeStayInTheTunnel() {
        TestPod one = cluster.node(1).pod("outside1", "192.168.77.1/24");
        TestPod two = cluster.node(2).pod("outside2", "192.168.77.2/24");

        cluster.assertStaysInTunnel(one, two);
    }

    @Test
    void interfaceThatTheAgentDidNotAttachStaysInTheTunnel() {
        Node node = cluster.node(2);
        TestPod foreign = TestPod.create(lab, "foreign", "10.44.8.8/12");
        Lab.ip("-n %s link add foreign master weave up type veth peer name eth0 netns %s", node, foreign);
        Lab.ip("-n %s link set foreign mtu %d", node, cluster.pod(2).mtu());
        Lab.ip("-n %s address add %s dev eth0", foreign, foreign.cidr());
        Lab.ip("-n %s link set eth0 up", foreign);

        cluster.assertStaysInTunnel(foreign, cluster.pod(1));
    }

    /** A node drops direct packets of an address that it does not know yet, so a new pod must begin in the tunnel. */
    @Test
    void newPodsLoseNoPacketWhileTheyBecomeDirect() {
        for (int number = 0; number < 5; number++) {
            TestPod fresh = cluster.node(2).pod("fresh" + number);
            fresh.awaitPing(cluster.pod(1), cluster::describe);
            ContinuousPing ping = ContinuousPing.start(fresh, cluster.pod(1));

            cluster.await(DIRECT, cluster.pod(1), fresh);

            ping.awaitAnswers(10, cluster::describe);
            ping.endWithoutLoss(cluster::describe);
        }
    }

    @Test
    void hostsUseTheTunnelAndTheBridgesAddress() {
        TestPod host = hosts.get(0);
        TestPod pod = cluster.pod(2);

        List<CapturedPacket> packets = PacketCapture.onSwitch(lab, () -> {
            assertThat(cluster.ping(host, pod)).isEqualTo(TUNNEL);
            assertThat(cluster.ping(pod, host)).isEqualTo(TUNNEL);
        });

        assertThat(packets)
                .filteredOn(packet -> packet.isTo(pod.address()))
                .isNotEmpty()
                .allMatch(packet -> packet.inVxlan() && packet.isFrom(host.address()));
    }

    @Test
    void clientsFromOutsideAreMasqueradedIntoTheTunnel() {
        Node outside = lab.node(4);
        TestPod client = TestPod.existing(lab, outside.name(), outside.address() + "/16");
        Lab.ip(
                "-n %s route add %s via %s",
                outside, DirectCluster.RANGE, cluster.node(1).address());

        try (TcpStream stream = TcpStream.open(lab, client, cluster.pod(2))) {
            assertThat(stream.clientAddress()).isEqualTo(hosts.get(0).address());
            assertThat(RoundTrip.ofStream(lab, stream, hosts.get(0), cluster.pod(2), cluster::describe))
                    .isEqualTo(TUNNEL);
        }
    }

    /** The frames reach the gateway's node through the tunnel, and that node has a direct path to their destination. */
    @ParameterizedTest
    @ValueSource(strings = {"host", "pod"})
    void packetsThroughAGatewayStayInTheTunnel(String kind) {
        TestPod gateway = kind.equals("host") ? hosts.get(1) : cluster.node(2).pod("gateway");
        gateway.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        TestPod from = cluster.node(1).pod("via-" + kind);
        TestPod to = cluster.pod(3);
        cluster.await(DIRECT, from, to);
        from.run("sysctl", "-qw", "net.ipv4.conf.all.accept_redirects=0").orFail();
        from.run("sysctl", "-qw", "net.ipv4.conf." + from.device() + ".accept_redirects=0")
                .orFail();
        Lab.ip("-n %s route add %s via %s", from, to.address(), gateway.address());

        List<CapturedPacket> packets = PacketCapture.onSwitch(lab, () -> from.awaitPing(to, cluster::describe));

        assertThat(packets)
                .filteredOn(packet -> packet.isFrom(from.address()) && packet.isTo(to.address()))
                .allMatch(CapturedPacket::inVxlan)
                .extracting(CapturedPacket::link)
                .contains(cluster.node(1).underlayPort(), cluster.node(2).underlayPort());
    }
}
