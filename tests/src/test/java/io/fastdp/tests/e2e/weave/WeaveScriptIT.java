package io.fastdp.tests.e2e.weave;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** {@code weave launch} and {@code weave stop} work on a host where the archive is only unpacked. */
@AnyConfiguration(repeatedInMain = false)
class WeaveScriptIT {
    private static final Path PROGRAM = Environment.installation().resolve("bin/weave");

    @Test
    void launchLeavesAnAgentBehindThatStopEnds() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            String[] launch = {
                "launch",
                "--no-restart",
                "--no-detect-tls",
                "--iprange",
                "10.40.0.0/16",
                "--name=" + node.peerName(),
                "--db-prefix=" + lab.directory("saved").resolve("weave")
            };

            weave(node, launch).orFail();

            assertThat(weave(node, "status").orFail().output()).contains("Range: 10.40.0.0/16");
            assertThat(weave(node, "expose", "-h", "host.weave.local").orFail().output())
                    .startsWith("10.40.");
            assertThat(weave(node, launch).status()).isNotZero();

            weave(node, "stop").orFail();

            assertThat(weave(node, "status").status()).isNotZero();
        }
    }

    private static CommandResult weave(Node node, String... words) {
        String[] command = new String[words.length + 1];
        command[0] = PROGRAM.toString();
        System.arraycopy(words, 0, command, 1, words.length);
        return node.run(command);
    }
}
