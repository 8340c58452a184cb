package io.fastdp.tests.e2e.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.nat.NatCluster;
import io.fastdp.tests.lab.nat.RouterCapture;
import io.fastdp.tests.lab.nat.Sites;
import io.fastdp.tests.lab.nat.Sites.Router;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.time.Duration;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What agents behind NAT do without WireGuard. */
@RunsIn(Configuration.VXLAN)
@Smoke
class BehindNatIT {
    private static final String ROUTERS = "--admit=198.18.0.0/16";
    private static final String ROUTERS_AND_LAN = ROUTERS + ",192.168.1.0/24";

    @BeforeAll
    static void requireNat() {
        Assumptions.assumeTrue(Lab.shell("unshare -n nft add table inet probe").succeeded(), "needs nftables for inet");
    }

    @Test
    void nodesInOneHomeConnectOverTheirLanAndTheDoctorSuggestsTheFlag() {
        try (NatCluster cluster = new NatCluster()) {
            cluster.sites().publicNode(1, false);
            cluster.sites().home(2, Router.STRICT);
            cluster.sites().housemate(3, 2);
            RouterCapture capture = RouterCapture.start(cluster.lab(), Sites.router(2));
            for (int number = 1; number <= 3; number++) {
                cluster.launch(number, ROUTERS_AND_LAN);
            }

            cluster.awaitLine(2, 3, "192.168.1.11:\\d+ +established fastdp");
            cluster.awaitLine(3, 2, "192.168.1.10:\\d+ +established fastdp");
            assertThat(cluster.pingWithoutAgents(2, 3))
                    .as("passes the public node")
                    .isFalse();

            Await.until(
                    "cleartext, which shows that captures detect it",
                    Lab.COMMAND_LIMIT,
                    cluster::describe,
                    capture::hasCleartext);
            cluster.awaitLine(1, 2, "sleeve .* reason=NAT between the nodes does not pass VXLAN");
            assertThat(DoctorRuns.findingsWithNotes(() -> cluster.doctor(1)))
                    .startsWith(DoctorRuns.HEALTHY)
                    .contains("note: because of NAT, traffic to other nodes uses sleeve")
                    .contains("set a password, start the agents with --nat-traversal");
            assertThat(cluster.agent(1).metric("fastdp_failed_connections")).isZero();
            assertThat(cluster.agent(1).metric("fastdp_sleeve_connections{reason=\"not_received\"}"))
                    .isZero();
        }
    }

    @Test
    @Thorough
    void nodesWithoutDiscoveryStayRelayed() {
        try (NatCluster cluster = new NatCluster()) {
            cluster.sites().publicNode(1, false);
            cluster.sites().home(2, Router.STRICT);
            cluster.sites().housemate(3, 2);
            for (int number = 1; number <= 3; number++) {
                cluster.launch(number, ROUTERS_AND_LAN, "--no-discovery");
            }

            cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
            Await.pause(Duration.ofSeconds(12));

            assertThat(cluster.line(2, 3)).isEmpty();
            assertThat(cluster.agent(2).metric("fastdp_peers_reached{path=\"relayed\"}"))
                    .isOne();
        }
    }

    @Test
    @Thorough
    void nodeDialsNoLanAddressThatOnlyItsOwnerClaims() {
        try (NatCluster cluster = new NatCluster()) {
            cluster.sites().publicNode(1, false);
            cluster.sites().home(2, Router.STRICT);
            cluster.sites().housemate(3, 2);
            cluster.launch(1, ROUTERS);
            cluster.launch(2);
            cluster.launch(3, ROUTERS_AND_LAN);

            cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
            Await.until(
                    "the refusal",
                    Lab.COMMAND_LIMIT,
                    cluster::describe,
                    () -> cluster.agent(2).log().contains("refused a connection from 192.168.1.11"));

            assertThat(cluster.agent(2).log()).doesNotContain("->[192.168.1.11:6783] attempting connection");
            assertThat(cluster.line(2, 3)).isEmpty();
        }
    }

    @Test
    @Thorough
    void nodeWithoutWireGuardSaysSoAndKeepsItsPaths() {
        Assumptions.assumeFalse(
                Lab.shell("unshare -n ip link add probe type wireguard").succeeded(),
                "needs a kernel without WireGuard");
        try (NatCluster cluster = new NatCluster()) {
            cluster.sites().publicNode(1, false);
            cluster.sites().home(2, Router.STRICT);
            cluster.launch(1, NatCluster.FLAG, NatCluster.PASSWORD);
            cluster.launch(2, NatCluster.FLAG, NatCluster.PASSWORD);

            cluster.pod(2).awaitPing(cluster.pod(1), cluster::describe);

            assertThat(cluster.agent(2).http("/status").output()).contains("NATTraversal: off: ");
            assertThat(cluster.doctor(2).output()).contains("note: NAT traversal is off: ");
            assertThat(cluster.agent(2).metric("fastdp_nat_traversal_active")).isZero();
            assertThat(cluster.node(2).run("ip", "rule").output()).doesNotContain("247.67");
        }
    }
}
