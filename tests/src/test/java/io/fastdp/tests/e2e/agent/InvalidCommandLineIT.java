package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.CommandTable;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.nio.file.Path;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/**
 * Invalid commands get a helpful error and do not disturb the node's traffic. Starts 60 processes, in half a minute.
 */
@AnyConfiguration(repeatedInMain = false)
class InvalidCommandLineIT {
    private static final String WITHOUT_RIGHTS = "setpriv --reuid=65534 --regid=65534 --clear-groups";

    @Test
    void eachGetsAnErrorAndLosesNoTraffic() {
        try (NodePair pair = NodePair.startSleeveOnly()) {
            Node node = pair.cluster().node(1);
            Agent agent = pair.cluster().agent(1);
            ContinuousPing ping = ContinuousPing.start(pair.left(), pair.right());
            SoftAssertions all = new SoftAssertions();

            for (CommandTable call : CommandTable.read("wrong/calls")) {
                CommandResult outcome = typed(node, call.call());
                all.assertThat(outcome.status()).as(call.call()).isEqualTo(Integer.parseInt(call.outcome()));
                all.assertThat(outcome.output()).as(call.call()).isEmpty();
                all.assertThat(outcome.errors()).as(call.call()).containsPattern(call.pattern());
            }

            all.assertAll();
            ping.endWithoutLoss(agent::log);
            assertThat(agent.isAlive()).isTrue();
            assertThat(agent.http("/status").orFail().output()).doesNotContain("Problem: no connection");
        }
    }

    private static CommandResult typed(Node node, String line) {
        Path folder = node.lab().directory("typed");
        return node.run(
                "env",
                "PATH=" + Environment.installation().resolve("bin") + ":" + System.getenv("PATH"),
                "OTHER=" + WITHOUT_RIGHTS,
                "SAVED=" + node.lab().directory(node.name()).resolve("weave"),
                // An agent that is started all the same shall not keep the others from being tried.
                "timeout",
                "20",
                "sh",
                "-c",
                "cd " + folder + " && chmod 755 . .. && { " + line + "\n}");
    }
}
