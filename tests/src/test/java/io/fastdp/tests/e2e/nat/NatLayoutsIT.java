package io.fastdp.tests.e2e.nat;

import static io.fastdp.tests.lab.nat.NatCluster.FLAG;
import static io.fastdp.tests.lab.nat.NatCluster.PASSWORD;
import static io.fastdp.tests.lab.nat.NatCluster.VXLAN_DEVICES;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.nat.NatCluster;
import io.fastdp.tests.lab.nat.Sites;
import io.fastdp.tests.lab.nat.Sites.Router;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Kernels carry the traffic in each layout of NAT, beside that of {@link TwoHomesIT}. */
class NatLayoutsIT {
    private NatCluster cluster;

    @BeforeEach
    void capture() {
        cluster = new NatCluster();
        cluster.capture(Sites.INTERNET);
    }

    @AfterEach
    void noRouterHasSeenCleartext() {
        try {
            cluster.assertNoCleartext();
        } finally {
            cluster.close();
        }
    }

    /** Node 2 drops all that it has not asked for, unless the agent's rules accept it. */
    @Test
    void nodeBehindNatReachesAPublicNodeThroughItsOwnFirewall() {
        cluster.sites().publicNode(1, false);
        Sites.run(
                cluster.sites().home(2, Router.OPEN).name(),
                "iptables -A INPUT -i lo -j ACCEPT; iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT; iptables -P INPUT DROP");
        cluster.launch(1, FLAG, PASSWORD, VXLAN_DEVICES);
        cluster.launch(2, FLAG, PASSWORD, "--host-rules=auto");

        cluster.awaitTunnel(1, 2);

        assertThat(cluster.pingWithoutAgents(2, 1)).isTrue();
    }

    @Test
    @Thorough
    void nodesInOneHomeUseEspOnTheirLan() {
        cluster.sites().publicNode(1, false);
        cluster.sites().home(2, Router.STRICT);
        cluster.sites().housemate(3, 2);
        cluster.capture(Sites.router(2));
        launchThree();

        cluster.awaitTunnel(1, 2);
        cluster.awaitTunnel(1, 3);
        cluster.awaitLine(2, 3, "192.168.1.11:\\d+ +established encrypted +fastdp");

        assertThat(cluster.pingWithoutAgents(2, 3)).as("passes the public node").isFalse();
        assertThat(cluster.pingWithoutAgents(3, 1)).isTrue();
        assertThat(cluster.line(2, 3)).doesNotContain("wireguard");
    }

    private void launchThree() {
        cluster.launch(1, FLAG, PASSWORD, VXLAN_DEVICES);
        cluster.launch(2, FLAG, PASSWORD);
        cluster.launch(3, FLAG, PASSWORD, VXLAN_DEVICES);
    }

    @Test
    @Thorough
    void symmetricNatIsRelayedInTheKernelAndTheDoctorSaysWhy() {
        cluster.sites().publicNode(1, false);
        cluster.sites().home(2, Router.STRICT);
        cluster.sites().home(3, Router.SYMMETRIC);
        launchThree();

        cluster.awaitTunnel(1, 2);
        cluster.awaitTunnel(1, 3);
        cluster.awaitLine(3, 2, "relayed .* via node01 reason=.*symmetric NAT");

        assertThat(cluster.pingWithoutAgents(2, 3)).as("passes the public node").isTrue();
        assertThat(DoctorRuns.findings(cluster.doctor(3)))
                .startsWith(DoctorRuns.HEALTHY)
                .containsSubsequence("note: no WireGuard tunnel", "node02 (relayed by node01)", "symmetric NAT");
        assertThat(cluster.agent(3).metric("fastdp_failed_connections")).isZero();
        assertThat(cluster.agent(3).metric("fastdp_nat_traversal_waiting{reason=\"symmetric_nat\"}"))
                .isOne();
    }

    @Test
    @Thorough
    void cloudsThatDropEspUseWireGuard() {
        cluster.sites().cloud(1, false);
        cluster.sites().cloud(2, false);
        cluster.launch(1, FLAG, PASSWORD);
        cluster.launch(2, FLAG, PASSWORD);

        cluster.awaitTunnel(1, 2);

        assertThat(cluster.pingWithoutAgents(2, 1)).isTrue();
    }

    @Test
    @Thorough
    void lineThatDropsFragmentsKeepsTheLargestMtuThatFits() {
        cluster.sites().publicNode(1, false);
        cluster.sites().home(2, Router.STRICT);
        cluster.launch(1, FLAG, PASSWORD);
        cluster.launch(2, FLAG, PASSWORD);
        cluster.awaitTunnel(1, 2);

        Sites.run(
                Sites.INTERNET,
                "nft 'table ip line { chain forward { type filter hook forward priority 0; meta l4proto udp ip length > 1452 drop; }; }'");

        Await.until(
                "the lower MTU",
                Duration.ofMinutes(3),
                cluster::describe,
                () -> cluster.pod(2).mtu() == 1342);
        assertThat(cluster.node(2).run("ss", "-tin", "dst", "247.67.0.0/20").output())
                .containsPattern(" mss:11\\d\\d ");
    }

    /** NAT invalidates a UDP checksum inside ESP, so heartbeats must have none. */
    @Test
    @Thorough
    void cloudsThatPassEspNeedNoFlag() {
        cluster.sites().cloud(1, true);
        cluster.sites().cloud(2, true);
        cluster.launch(1, PASSWORD, VXLAN_DEVICES);
        cluster.launch(2, PASSWORD, VXLAN_DEVICES);

        cluster.awaitLine(1, 2, "established encrypted +fastdp");
        cluster.awaitLine(2, 1, "established encrypted +fastdp");

        assertThat(cluster.pingWithoutAgents(2, 1)).isTrue();
    }

    @Test
    @Thorough
    void nodesWithOnlyIpv6PunchThroughTheirFirewalls() {
        cluster.useIpv6();
        cluster.sites().publicNode(1, true);
        cluster.sites().ipv6Home(2);
        cluster.sites().ipv6Home(3);
        launchThree();

        cluster.awaitTunnel(2, 3);

        assertThat(cluster.pingWithoutAgents(2, 3)).as("passes the public node").isFalse();
        Await.until(
                "the MTU over IPv6",
                Lab.COMMAND_LIMIT,
                cluster::describe,
                () -> cluster.pod(2).mtu() == 1362);
    }
}
