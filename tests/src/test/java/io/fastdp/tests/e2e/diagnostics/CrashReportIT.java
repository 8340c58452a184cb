package io.fastdp.tests.e2e.diagnostics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;

/** Events and support bundles are available in every state of an agent, including after a crash. */
@AnyConfiguration
class CrashReportIT {
    private static final String PASSWORD = "wfvAwt7sj";

    @Test
    void eventsAndBundleTellWhateverTheAgentDoes() throws Exception {
        try (Cluster cluster = Cluster.start(2, "--password=" + PASSWORD)) {
            Node node = cluster.node(1);
            Path folder = cluster.lab().directory(node.name());
            String prefix = "--db-prefix=" + folder.resolve("weave");

            assertThat(bundle(node, folder.resolve("running"), prefix))
                    .contains("agent/status.txt\n", "kernel/routes.txt\n", "connection fully established")
                    .contains(
                            Environment.hasOpenvswitch()
                                    ? "actions:set(tunnel("
                                    : "kernel/flows.txt is missing: the kernel has no openvswitch");

            assertThat(bundle(node, folder.resolve("other"), "--node=node02"))
                    .contains("agent/status.txt\n", cluster.node(2).peerName(), "kernel/routes.txt\n");

            Path existing = Files.writeString(folder.resolve("notes"), "mine");
            assertThat(node.fastdp("bundle", "--node=node02", existing.toString())
                            .errors())
                    .contains("already exists");
            assertThat(existing).hasContent("mine");

            cluster.agent(1).kill();
            CommandResult killed = node.fastdp("events", prefix).orFail();

            assertThat(killed.output()).contains(cluster.node(2).peerName(), "connection fully established");
            assertThat(killed.errors()).contains("it was killed or crashed after 20");
            assertThat(bundle(node, folder.resolve("killed"), prefix))
                    .contains("agent/status.txt is missing: no agent answers", "it was killed or crashed after 20")
                    .contains("no agent is running");

            Agent next = cluster.relaunch(1);
            next.awaitAnswer();
            next.pause();
            try {
                assertThat(bundle(node, folder.resolve("hung"), prefix))
                        .contains("agent/status.txt is missing: the agent")
                        .contains("The previous agent was killed or crashed");
            } finally {
                next.resume();
            }

            next.stop();
            CommandResult stopped = node.fastdp("events", "--since=10m", prefix).orFail();

            assertThat(stopped.output()).contains("The agent is stopping");
            assertThat(stopped.errors()).isEmpty();
            assertThat(bundle(node, folder.resolve("none"), "--db-prefix=" + folder.resolve("other")))
                    .contains("events.txt is missing: cannot read ", "kernel/links.txt\n");
        }
    }

    /** All octets of its files. */
    private static String bundle(Node node, Path file, String prefix) throws IOException {
        node.fastdp("bundle", prefix, file.toString()).orFail();
        try (InputStream in = new GZIPInputStream(new FileInputStream(file.toFile()))) {
            String all = new String(in.readAllBytes(), ISO_8859_1);
            assertThat(all).doesNotContain(PASSWORD);
            return all;
        }
    }
}
