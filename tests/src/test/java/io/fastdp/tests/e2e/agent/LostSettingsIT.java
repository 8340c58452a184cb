package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An agent that is started without its node's password or range refuses to run. */
@RunsIn(Configuration.MAIN)
class LostSettingsIT {
    private static final String NO_PASSWORD = "--password=";
    private static final String ALONE = "--ipalloc-init=consensus=1";

    @Test
    void kernelForwardsUntilTheSettingsAreBack() {
        try (NodePair pair = NodePair.start()) {
            Cluster cluster = pair.cluster();
            String address = cluster.agent(1).allocate("web");
            cluster.agent(1).stop();

            assertThat(refusal(cluster.relaunchWith(1, NO_PASSWORD, "--ipalloc-range=10.244.0.0/16")))
                    .contains("--drop-password", "--former-range=10.32.0.0/12");
            String otherState = "--db-prefix=" + cluster.lab().directory("empty") + "/";
            assertThat(refusal(cluster.relaunchWith(1, NO_PASSWORD, otherState)))
                    .contains("--drop-password");
            pair.left().awaitPing(pair.right(), cluster::logs);

            Agent agent = cluster.relaunch(1);
            agent.awaitEstablished("fastdp", 1);
            assertThat(agent.http("/ip/web").output()).contains(address);
        }
    }

    @Test
    @Thorough
    @Needs(Need.LATEST_RELEASE)
    void upgradeDemandsThePasswordOnlyIfTheReleaseStillHadIt() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Path record = lab.directory(node.name()).resolve("weavepassword-use");
            runRelease(node, record, SharedPair.PASSWORD);
            assertThat(refusal(node.launch(List.of(), ALONE, NO_PASSWORD))).contains("--drop-password");

            runRelease(node, record, NO_PASSWORD);
            node.launch(List.of(), ALONE, NO_PASSWORD).awaitReady();

            assertThat(record).doesNotExist();
        }
    }

    private static void runRelease(Node node, Path record, String password) {
        Agent agent = Agent.launch(Releases.program(Need.LATEST_RELEASE), node, List.of(), ALONE, password);
        agent.awaitReady();
        Await.until("the record of the password", Lab.COMMAND_LIMIT, agent::log, () -> Files.exists(record));
        agent.stop();
    }

    private static String refusal(Agent agent) {
        Await.until("the agent's exit", Lab.COMMAND_LIMIT, agent::log, () -> !agent.isAlive());
        return agent.log();
    }
}
