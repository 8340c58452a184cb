package io.fastdp.tests.e2e.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Primary and secondary networks share neither a node nor a mesh. */
@AnyConfiguration
@Thorough
class SecondaryRefusalsIT {
    private static final String PRIMARY_HERE = "is the primary network of this node";

    private final Lab lab = Lab.open();
    private final Node node = lab.node(1);
    private final Path root = lab.directory("host");

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void secondaryLeavesAPrimaryNodeAlone() {
        Agent primary = node.launch(List.of());
        primary.awaitReady();
        List<String> links = node.links();

        assertRefused(run(true, "launch"), PRIMARY_HERE);
        assertRefused(run(true, "reset", "--force"), PRIMARY_HERE);
        assertThat(primary.isAlive()).isTrue();
        primary.stop();
        for (String command : List.of("launch", "kube-init", "kube-launch", "setup-cni")) {
            assertRefused(run(true, command), PRIMARY_HERE);
        }
        assertThat(run(true, "kube-remove").orFail().output()).contains("nothing to remove", PRIMARY_HERE);

        assertThat(node.links()).isEqualTo(links);
        assertThat(node.run("nft", "list", "tables").output()).doesNotContain("secondary");
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void primaryThatHasNotStartedYetIsKnownByItsConfiguration() throws IOException {
        Path directory = Files.createDirectories(root.resolve("etc/cni/net.d"));
        Files.writeString(directory.resolve("10-weave.conflist"), "{\"plugins\": [{\"type\": \"weave-net\"}]}");

        assertRefused(run(true, "kube-init"), "10-weave.conflist");

        assertThat(root.resolve("opt")).doesNotExist();
    }

    @Test
    void primaryLeavesASecondaryNodeAloneUntilItIsReset() {
        Agent secondary = node.launch(List.of(), "--secondary");
        secondary.awaitReady();
        secondary.stop();

        for (String command : List.of("launch", "kube-init", "kube-launch")) {
            assertRefused(run(false, command), "is a secondary network of this node");
        }
        assertThat(root).isEmptyDirectory();

        node.fastdp(
                        "reset",
                        "--force",
                        "--db-prefix=" + lab.directory(node.name()).resolve("weave"))
                .orFail();
        node.launch(List.of()).awaitReady();
    }

    @Test
    void rangeMustNotOverlapARouteEvenIfItWasChosen() {
        assertRefused(run(true, "launch", "--ipalloc-range=172.17.0.0/16"), "overlaps with existing route");

        assertThat(node.links()).doesNotContain("weave");
    }

    @Test
    void agentsOfDifferentRolesDoNotConnect() {
        Agent secondary = node.launch(List.of(lab.node(2)), "--secondary");
        Agent primary = lab.node(2).launch(List.of(node));

        for (Agent agent : List.of(secondary, primary)) {
            Await.until(
                    "the refusal",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> agent.connections().contains("--secondary must be the same on all nodes"));
            assertThat(agent.http("/status").output()).contains("Peers: 1");
        }
    }

    private CommandResult run(boolean secondary, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "SECONDARY_NETWORK=" + secondary,
                "HOST_ROOT=" + root,
                "DB_PREFIX=" + root.resolve("state"),
                Environment.program().toString()));
        command.addAll(List.of(arguments));
        if (arguments[0].equals("launch")) {
            command.add("--db-prefix=" + root.resolve("state"));
        }
        return node.run(command.toArray(String[]::new));
    }

    private static void assertRefused(CommandResult result, String reason) {
        assertThat(result.status()).as(result::toString).isOne();
        assertThat(result.errors()).contains(reason);
    }
}
