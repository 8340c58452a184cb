package io.fastdp.tests.e2e.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** All traffic between nodes with a password is ESP, even while their agents restart. */
@SharedPair({SharedPair.PASSWORD, SharedPair.TRUSTED})
@AlsoOnKernel(LabKernel.UML)
class EspEncryptionIT {

    /** The whole claim is made with 100. */
    private static final int RESTARTS = Environment.number("FASTDP_E2E_RECONNECTS", 1);

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void framesLeaveInEspOnlyWhileAnAgentIsRestarted(NodePair pair) {
        Cluster cluster = pair.cluster();
        assertThat(cluster.agent(1).connections()).containsPattern("established encrypted +fastdp .*encrypted=true");
        assertThat(pair.left().mtu()).isEqualTo(1416);
        RunningCommand plain = cluster.node(1).capture("udp port 6784");
        RunningCommand esp = cluster.node(1).capture("esp");
        ContinuousPing ping = ContinuousPing.start(pair.left(), pair.right());

        for (int i = 0; i < RESTARTS; i++) {
            int node = 1 + i % 2;
            cluster.agent(node).stop();
            cluster.relaunch(node).awaitEstablished("fastdp", 1);
        }

        ping.awaitAnswers(20, cluster::logs);
        ping.endWithoutLoss(cluster::logs);
        assertThat(Node.packets(esp).size()).as("frames in ESP").isGreaterThan(40);
        assertThat(Node.packets(plain)).as("frames in the clear").isEmpty();
    }

    @Test
    void policiesThatOthersRemoveAreMadeAgain(NodePair pair) {
        Cluster cluster = pair.cluster();
        Node node = cluster.node(1);
        long before = node.countXfrm("policy");
        node.run("ip", "xfrm", "policy", "flush").orFail();

        Await.until("policies", LIMIT, cluster::logs, () -> node.countXfrm("policy") == before);

        assertThat(cluster.agent(1).log()).contains("were removed by another program");
        pair.left().awaitPing(pair.right(), cluster::logs);
    }

    @Thorough
    @Test
    void keysThatOthersRemoveAreReplaced(NodePair pair) {
        Cluster cluster = pair.cluster();
        Agent agent = cluster.agent(1);
        String established = "connection fully established";
        int before = agent.log().split(established, -1).length;
        cluster.node(1).run("ip", "xfrm", "state", "flush").orFail();

        Await.until("new connection", LIMIT, cluster::logs, () -> agent.log().split(established, -1).length > before);

        assertThat(agent.log()).contains("IPsec key removed by another program");
        pair.left().awaitPing(pair.right(), cluster::logs);
    }

    @Thorough
    @Test
    void resetLeavesNeitherKeysNorPolicies(NodePair pair) {
        Node node = pair.cluster().node(2);

        node.program("reset").orFail();

        assertThat(node.countXfrm("state")).isZero();
        assertThat(node.countXfrm("policy")).isZero();
        SharedPair.Network.close();
    }
}
