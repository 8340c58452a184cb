package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.direct.SwitchFilter;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.TcpStream;
import io.fastdp.tests.lab.traffic.UdpFrame;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Traffic moves into the tunnel while the switch drops pod addresses, and back afterwards. Connections survive. */
@RunsIn(Configuration.VXLAN)
@Thorough
class DirectRoutingFallbackIT {
    private static DirectCluster cluster;

    @BeforeAll
    static void start() {
        cluster = DirectCluster.start(2, "--ipalloc-range6=" + Lab.IPV6_RANGE);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void switchDropsBothDirections() {
        assertFallsBackAndReturns(
                cluster.pod(1), cluster.pod(2), () -> SwitchFilter.dropIpv4(cluster.node(1), cluster.node(2)));
    }

    @Test
    void switchDropsOneDirection() {
        assertFallsBackAndReturns(cluster.pod(1), cluster.pod(2), () -> SwitchFilter.dropIpv4(cluster.node(2)));
    }

    @Test
    void switchDropsOnlyLargePackets() {
        assertFallsBackAndReturns(cluster.pod(1), cluster.pod(2), () -> SwitchFilter.dropLargeIpv4(cluster.node(1)));
    }

    @Test
    void switchDropsOnlyIpv6() {
        TestPod from = cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE);
        TestPod to = cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE);
        cluster.await(DIRECT);
        cluster.await(DIRECT, from, to);

        try (SwitchFilter filter = SwitchFilter.dropIpv6(cluster.node(1))) {
            cluster.await(TUNNEL, from, to);

            assertThat(filter.dropped()).isPositive();
            cluster.await(DIRECT);
        }
        cluster.await(DIRECT, from, to);
    }

    /** The switch tracks connections, as the firewall of a hypervisor does. */
    @ParameterizedTest
    @ValueSource(strings = {"ct state invalid", "ct state new tcp flags ack / syn,ack"})
    void statefulFilterKeepsBothIpVersionsInTheTunnel(String dropped) {
        TestPod from = cluster.pod(1).withDerivedIpv6(Lab.IPV6_RANGE);
        TestPod to = cluster.pod(2).withDerivedIpv6(Lab.IPV6_RANGE);
        cluster.await(DIRECT);
        cluster.await(DIRECT, from, to);

        Lab.shell("""
                sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1
                nft 'table inet hypervisor { chain forward { type filter hook forward priority 0;
                    ip saddr %1$s %3$s drop; ip6 saddr %2$s %3$s drop; }; }'
                """.formatted(DirectCluster.RANGE, Lab.IPV6_RANGE, dropped)).orFail();
        try {
            cluster.await(TUNNEL);
            cluster.await(TUNNEL, from, to);
            cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(2));
            assertThat(cluster.agent(1).connections()).contains("stateful filter");
            assertThat(cluster.agent(2).connections()).contains("stateful filter");
        } finally {
            Lab.shell("nft delete table inet hypervisor").orFail();
        }
        cluster.await(DIRECT);
        cluster.await(DIRECT, from, to);
    }

    /** No reply tells the sender of the loss, and the receiver has nothing to send. */
    @Test
    void oneWayTrafficFallsBack() {
        TestPod from = cluster.pod(1);
        TestPod to = cluster.pod(2);
        UdpFrame datagram = UdpFrame.between(from, to);
        cluster.await(DIRECT);

        try (SwitchFilter filter = SwitchFilter.dropIpv4(cluster.node(1));
                PacketCapture receiver = PacketCapture.in(to)) {
            Await.until("datagram through the tunnel", Lab.COMMAND_LIMIT, cluster::describe, () -> {
                datagram.send(cluster.lab(), from.toString(), from.device());
                return receiver.packets().stream().anyMatch(datagram::matches);
            });

            assertThat(filter.dropped()).isPositive();
        }
    }

    @Test
    void pathThatNeverWorkedLosesNoPacket() {
        cluster.await(DIRECT);
        cluster.agent(1).stop();
        cluster.relaunch(1, DirectCluster.OFF, "--ipalloc-range6=" + Lab.IPV6_RANGE);
        cluster.await(TUNNEL);

        try (SwitchFilter filter = SwitchFilter.dropIpv4(cluster.node(1))) {
            ContinuousPing ping = ContinuousPing.start(cluster.pod(1), cluster.pod(2));
            cluster.agent(1).stop();
            cluster.relaunch(1, "--ipalloc-range6=" + Lab.IPV6_RANGE);
            Await.until("dropped probe", Lab.COMMAND_LIMIT, cluster::describe, () -> filter.dropped() > 0);

            cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(2));
            ping.endWithoutLoss(cluster::describe);
        }
    }

    private static void assertFallsBackAndReturns(TestPod from, TestPod to, Supplier<SwitchFilter> fault) {
        cluster.await(DIRECT, from, to);
        try (TcpStream stream = TcpStream.open(cluster.lab(), from, to)) {
            cluster.await(DIRECT, stream, from, to);

            try (SwitchFilter filter = fault.get()) {
                cluster.await(TUNNEL, from, to);
                cluster.await(TUNNEL, stream, from, to);
                assertThat(filter.dropped()).isPositive();
                assertThat(cluster.agent(1).page("/status/connections")).doesNotContain(" direct");
            }

            ContinuousPing duringReturn = ContinuousPing.start(from, to);
            cluster.await(DIRECT, stream, from, to);
            duringReturn.awaitAnswers(10, cluster::describe);
            duringReturn.endWithoutLoss(cluster::describe);
        }
    }
}
