package io.fastdp.tests.e2e.nat;

import static io.fastdp.tests.lab.nat.NatCluster.FLAG;
import static io.fastdp.tests.lab.nat.NatCluster.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.nat.NatCluster;
import io.fastdp.tests.lab.nat.Sites;
import io.fastdp.tests.lab.nat.Sites.Router;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.weave.WeaveRouter;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** NAT traversal on Kubernetes, beside agents that lack it, and through a change of the password. */
@Thorough
@Needs(Need.LATEST_RELEASE)
class NatDeploymentsIT {
    private NatCluster cluster;

    @BeforeEach
    void buildSites() {
        cluster = new NatCluster();
        cluster.sites().publicNode(1, false);
        cluster.sites().home(2, Router.STRICT);
        cluster.sites().home(3, Router.STRICT);
        cluster.capture(Sites.INTERNET);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Both homes have the same internal address, which their Node objects list. */
    @Test
    void podsOfTheDaemonSetConnectTwoHomes() throws IOException {
        InetAddress gateway = InetAddress.getByName("198.18.1.1");
        try (FakeApiServer api = cluster.lab().inside(Sites.INTERNET, () -> new FakeApiServer(gateway, 0))) {
            api.putNode("node01", Sites.publicAddress(1));
            api.putNode("node02", "192.168.1.10");
            api.putNode("node03", "192.168.1.10");
            // No agent is ready before a majority runs.
            List<Agent> agents = Stream.of(1, 2, 3)
                    .map(number -> Agent.launchInPod(
                            cluster.node(number),
                            api.uri().toString(),
                            "NAT_TRAVERSAL=1",
                            "WEAVE_PASSWORD=a-long-enough-password",
                            "KUBE_PEERS=" + Sites.publicAddress(1)))
                    .toList();
            for (int number = 1; number <= 3; number++) {
                cluster.add(number, agents.get(number - 1));
            }

            cluster.awaitTunnel(2, 3);

            assertThat(cluster.pingWithoutAgents(2, 3))
                    .as("passes the public node")
                    .isFalse();
            assertThat(DoctorRuns.findings(cluster.doctor(2))).startsWith(DoctorRuns.HEALTHY);
            cluster.assertNoCleartext();
        }
    }

    @Test
    void releasedAgentWithoutTheFlagKeepsItsPathsBesideTunnels() {
        cluster.launch(1, FLAG, PASSWORD);
        cluster.launch(2, FLAG, PASSWORD);
        cluster.add(
                3,
                Agent.launch(
                        Releases.program(Need.LATEST_RELEASE),
                        cluster.node(3),
                        List.of(),
                        PASSWORD,
                        Sites.publicAddress(1)));

        cluster.awaitTunnel(1, 2);
        cluster.awaitLine(2, 3, "relayed .* via node01 reason=the other node does not answer");

        cluster.awaitLine(3, 1, "established encrypted +sleeve");
        cluster.pod(2).awaitTcp(cluster.pod(3), cluster::describe);
        cluster.pod(3).awaitPing(cluster.pod(1), cluster::describe);
        assertThat(cluster.agent(3).log()).doesNotContain("247.67.");
        cluster.assertNoCleartext();
    }

    @Test
    void weaveNetRouterRelaysOffersAndTraffic() {
        WeaveRouter.assumeAvailable();
        cluster.add(1, WeaveRouter.launch(cluster.node(1), List.of(), List.of(PASSWORD)));
        cluster.launch(2, FLAG, PASSWORD);
        cluster.launch(3, FLAG, PASSWORD);

        cluster.awaitLine(2, 3, "relayed .* via node01 reason=no third node has reported");

        cluster.pod(2).awaitPing(cluster.pod(3), cluster::describe);
        cluster.pod(2).awaitTcp(cluster.pod(3), cluster::describe);
        cluster.awaitLine(1, 2, "established encrypted +sleeve");
        assertThat(cluster.agent(1).log()).contains("fastdp-tunnel");
        cluster.assertNoCleartext();
    }

    @Test
    void adoptedPeersExpireAfterAChangeOfThePassword() {
        String changed = "--password=another-long-password";
        cluster.launch(1, FLAG, PASSWORD);
        cluster.launch(2, FLAG, PASSWORD);
        cluster.awaitTunnel(1, 2);
        cluster.pod(2).awaitPing(cluster.pod(1), cluster::describe);

        cluster.agent(1).stop();
        cluster.launch(1, FLAG, changed);
        assertThat(cluster.wireGuardPeers(1)).isOne();
        Duration expiry = Await.until(
                "the expiry", Duration.ofMinutes(6), cluster::describe, () -> cluster.wireGuardPeers(1) == 0);

        System.out.println("the adopted peer has expired after " + expiry.toSeconds() + " s");
        assertThat(cluster.pod(2).reaches(cluster.pod(1))).isFalse();
        cluster.agent(2).stop();
        cluster.launch(2, FLAG, changed);
        cluster.awaitTunnel(1, 2);
        cluster.pod(2).awaitPing(cluster.pod(1), cluster::describe);
        cluster.assertNoCleartext();
    }
}
