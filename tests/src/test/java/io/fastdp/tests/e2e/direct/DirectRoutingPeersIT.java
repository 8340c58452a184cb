package io.fastdp.tests.e2e.direct;

import static io.fastdp.tests.lab.direct.RoundTrip.DIRECT;
import static io.fastdp.tests.lab.direct.RoundTrip.TUNNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.DirectCluster;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.UdpFrame;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two nodes keep the tunnel unless both have the flag, share a segment, and do not encrypt. */
@RunsIn(Configuration.VXLAN)
@Thorough
class DirectRoutingPeersIT {
    private static final String PASSWORD = "--password=wfvAwt7sj";
    private static final String TRUSTED = "--trusted-subnets=172.17.0.0/16";

    @Test
    void passwordAllowsDirectRoutingOnlyWithinSubnetsThatBothTrust() {
        try (DirectCluster cluster = DirectCluster.start(2, PASSWORD)) {
            assertNoPodAddressOnTheSwitch(cluster);

            restart(cluster, 1, PASSWORD, TRUSTED);
            assertNoPodAddressOnTheSwitch(cluster);

            restart(cluster, 2, PASSWORD, TRUSTED);
            cluster.await(DIRECT);

            restart(cluster, 2, PASSWORD);
            cluster.await(TUNNEL);
            assertNoPodAddressOnTheSwitch(cluster);
        }
    }

    @Test
    void peerWithoutTheFlagGetsNoDirectPacket() {
        try (DirectCluster cluster = DirectCluster.start(2, DirectCluster.OFF)) {
            assertNoPodAddressOnTheSwitch(cluster);

            restart(cluster, 1);

            assertNoPodAddressOnTheSwitch(cluster);
            assertThat(DirectRoutingState.of(cluster.node(2))).isEmpty();
        }
    }

    @Test
    void podSourcesAreRefusedFromAPeerWithoutTheFlag() {
        try (DirectCluster cluster = DirectCluster.start(2, DirectCluster.OFF)) {
            restart(cluster, 1);
            Node sender = cluster.node(2);
            String target = cluster.node(1)
                    .run("cat", "/sys/class/net/eth0/address")
                    .orFail()
                    .output()
                    .strip();
            String source = sender.run("cat", "/sys/class/net/eth0/address")
                    .orFail()
                    .output()
                    .strip();
            UdpFrame frame = new UdpFrame(
                    source, target, cluster.pod(2).address(), cluster.pod(1).address(), 0);

            Await.until("refusal", Lab.COMMAND_LIMIT, cluster::describe, () -> {
                frame.send(cluster.lab(), sender.name(), "eth0");
                return cluster.agent(1).metric("fastdp_direct_refused_packets_total") > 0;
            });

            cluster.await(TUNNEL);
        }
    }

    @Test
    void peerBehindARouterGetsNoDirectPacket() {
        Lab lab = Lab.open();
        Node router = lab.node(3);
        lab.cut(lab.node(1), lab.node(2));
        router.enableForwarding();
        router.run("sysctl", "-qw", "net.ipv4.conf.all.send_redirects=0", "net.ipv4.conf.eth0.send_redirects=0")
                .orFail();
        Lab.ip("-n %s route add %s via %s", lab.node(1), lab.node(2).address(), router.address());
        Lab.ip("-n %s route add %s via %s", lab.node(2), lab.node(1).address(), router.address());

        try (DirectCluster cluster = DirectCluster.start(lab, 2, node -> {})) {
            assertNoPodAddressOnTheSwitch(cluster);
        }
    }

    /** The nodes share a subnet, as in many clouds, but a router answers ARP for each and carries only their addresses. */
    @Test
    void peerBehindProxyArpKeepsTheTunnel() {
        Lab lab = Lab.open();
        Node router = lab.node(3);
        lab.cut(lab.node(1), lab.node(2));
        router.enableForwarding();
        router.run(
                        "sysctl",
                        "-qw",
                        "net.ipv4.conf.all.send_redirects=0",
                        "net.ipv4.conf.eth0.send_redirects=0",
                        "net.ipv4.conf.eth0.proxy_arp_pvlan=1")
                .orFail();

        try (DirectCluster cluster = DirectCluster.start(lab, 2, node -> {})) {
            cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(2));
        }
    }

    /** Node 2 routes directly to both others, which cannot reach each other. */
    @Test
    void relayedFramesAreNotDiverted() {
        try (DirectCluster cluster = DirectCluster.of(Cluster.startLine(DirectCluster.ON))) {
            cluster.await(DIRECT, cluster.pod(2), cluster.pod(1));
            cluster.await(DIRECT, cluster.pod(2), cluster.pod(3));

            cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(3));
        }
    }

    private static void restart(DirectCluster cluster, int number, String... flags) {
        cluster.agent(number).stop();
        cluster.relaunch(number, flags);
    }

    /** Not even a probe may appear. */
    private static void assertNoPodAddressOnTheSwitch(DirectCluster cluster) {
        List<CapturedPacket> packets = PacketCapture.onSwitch(
                cluster.lab(), () -> cluster.assertStaysInTunnel(cluster.pod(1), cluster.pod(2)));

        assertThat(packets).isNotEmpty().noneMatch(packet -> !packet.inVxlan() && packet.isFrom(DirectCluster.RANGE));
        assertThat(cluster.agent(1).connections() + cluster.agent(2).connections())
                .doesNotContain(" direct");
    }
}
