package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.TcpStream;
import io.fastdp.tests.lab.traffic.UdpFrame;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which packets travel between two nodes without the tunnel, as seen on the switch between them. */
@RunsIn(Configuration.VXLAN)
class DirectRoutingIT {
    private static DirectCluster cluster;
    private static Lab lab;
    private static TestPod left;
    private static TestPod right;

    @BeforeAll
    static void start() {
        cluster = DirectCluster.start(2, "--ipalloc-range6=" + Lab.IPV6_RANGE);
        lab = cluster.lab();
        left = cluster.pod(1);
        right = cluster.pod(2);
    }

    @BeforeEach
    void awaitDirectPaths() {
        cluster.await(DIRECT);
        cluster.await(DIRECT, ipv6(left), ipv6(right));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static TestPod ipv6(TestPod pod) {
        return pod.withDerivedIpv6(Lab.IPV6_RANGE);
    }

    private static TestPod inFamily(TestPod pod, int version) {
        return version == 6 ? ipv6(pod) : pod;
    }

    @Smoke
    @Test
    void podsTalkWithoutTheTunnelInBothDirections() {
        for (int version : List.of(4, 6)) {
            TestPod client = inFamily(right, version);
            TestPod server = inFamily(left, version);
            try (TcpStream stream = TcpStream.open(lab, client, server)) {
                assertThat(RoundTrip.ofStream(lab, stream, client, server, cluster::describe))
                        .as(cluster::describe)
                        .isEqualTo(DIRECT);
            }
        }

        for (Agent agent : List.of(cluster.agent(1), cluster.agent(2))) {
            Await.until(
                    "direct connection in the status",
                    Lab.COMMAND_LIMIT,
                    agent::connections,
                    () -> agent.connections().contains(" direct"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 6})
    void packetsKeepTheirTtlAndOnly255StaysInTheTunnel(int version) {
        TestPod from = inFamily(left, version);
        TestPod to = inFamily(right, version);

        for (String ttl : List.of("1", "254")) {
            assertThat(cluster.ping(from, to, "-t", ttl)).as("TTL " + ttl).isEqualTo(DIRECT);
        }
        assertThat(from.run("ping", "-n", "-c1", "-W10", to.address()).output()).contains(" ttl=64 ");
        assertThat(cluster.ping(from, to, "-t", "255"))
                .isEqualTo(new RoundTrip(RoundTrip.Carriage.TUNNEL, RoundTrip.Carriage.DIRECT));
    }

    @ParameterizedTest
    @CsvSource({"4, 28", "6, 48"})
    void fullSizePacketsAreRouted(int version, int headers) {
        String size = String.valueOf(left.mtu() - headers);

        RoundTrip trip = cluster.ping(inFamily(left, version), inFamily(right, version), "-M", "do", "-s", size);

        assertThat(trip).isEqualTo(DIRECT);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 6})
    void fragmentsAreRouted(int version) {
        TestPod from = inFamily(left, version);
        TestPod to = inFamily(right, version);

        List<CapturedPacket> packets = PacketCapture.onSwitch(
                lab,
                () -> from.run("ping", "-n", "-c1", "-W10", "-s", "5000", to.address())
                        .orFail());

        assertThat(packets)
                .filteredOn(packet -> packet.isFrom(from.address()) && packet.isTo(to.address()))
                .hasSizeGreaterThan(3)
                .noneMatch(CapturedPacket::inVxlan);
    }

    @Test
    void podsResolveEachOthersOwnMacAddress() {
        left.run("ip", "neighbour", "flush", "all").orFail();

        assertThat(cluster.ping(left, right)).isEqualTo(DIRECT);
        assertThat(cluster.ping(ipv6(left), ipv6(right))).isNotEqualTo(RoundTrip.LOST);

        for (TestPod neighbour : List.of(right, ipv6(right))) {
            assertThat(left.run("ip", "neighbour", "show", neighbour.address()).output())
                    .contains(right.mac());
        }
    }

    @ParameterizedTest
    @CsvSource({"ff:ff:ff:ff:ff:ff, 10.47.255.255", "01:00:5e:00:00:01, 224.0.0.1"})
    void broadcastAndMulticastStayInTheTunnel(String mac, String group) {
        assertArrivesInVxlan(new UdpFrame(left.mac(), mac, left.address(), group, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 6})
    void taggedFramesStayInTheTunnel(int version) {
        assertArrivesInVxlan(UdpFrame.between(inFamily(left, version), inFamily(right, version))
                .withVlan(7));
    }

    @ParameterizedTest
    @CsvSource({"4, 10.47.200.1", "6, fd00:32::a2f:c801"})
    void unknownSourcesStayInTheTunnel(int version, String source) {
        assertArrivesInVxlan(UdpFrame.between(inFamily(left, version), inFamily(right, version))
                .withSource(source));
    }

    @Test
    void unknownDestinationsStayInTheTunnel() {
        assertArrivesInVxlan(new UdpFrame(left.mac(), right.mac(), left.address(), "10.47.200.2", 0));
    }

    private static void assertArrivesInVxlan(UdpFrame frame) {
        try (PacketCapture wire = PacketCapture.onSwitch(lab);
                PacketCapture receiver = PacketCapture.in(right)) {
            frame.send(lab, left.toString(), left.device());

            receiver.await(frame.toString(), frame::matches);
            assertThat(wire.packets()).filteredOn(frame::matches).isNotEmpty().allMatch(CapturedPacket::inVxlan);
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 10.47.200.1", "6, fd00:32::a2f:c801"})
    void podSourcesAreAcceptedOnlyFromTheAgreedPeerThatAnnouncesThem(int version, String unannounced) {
        Node stranger = lab.node(3);
        Node peer = cluster.node(1);
        String source = inFamily(left, version).address();
        String destination = inFamily(right, version).address();
        String target = underlayMac(cluster.node(2));
        UdpFrame foreign = new UdpFrame(underlayMac(stranger), target, source, destination, 0);
        UdpFrame agreed = new UdpFrame(underlayMac(peer), target, source, destination, 0);
        UdpFrame forged = agreed.withSource(unannounced);
        Agent agent = cluster.agent(2);
        String refused = "fastdp_direct_refused_packets_total";
        double before = agent.metric(refused);

        try (PacketCapture receiver = PacketCapture.in(right)) {
            foreign.send(lab, stranger.name(), "eth0");
            forged.send(lab, peer.name(), "eth0");
            Await.until("refusals", Lab.COMMAND_LIMIT, cluster::describe, () -> agent.metric(refused) >= before + 2);
            assertThat(receiver.packets()).noneMatch(foreign::matches).noneMatch(forged::matches);

            agreed.send(lab, peer.name(), "eth0");
            receiver.await("the same packet from the peer", agreed::matches);
        }
    }

    private static String underlayMac(Node node) {
        return Lab.routing(
                node.name(),
                route -> route.links().get("eth0").orElseThrow().mac().toString());
    }
}
