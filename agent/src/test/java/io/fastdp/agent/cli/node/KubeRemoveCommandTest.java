package io.fastdp.agent.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.kubernetes.SetupCniCommand;
import io.fastdp.feature.cli.Console;
import io.fastdp.ipam.journal.AllocationStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KubeRemoveCommandTest {
    @TempDir
    private Path folder;

    @Test
    void removesWhatTheProgramPutThereOnceItsAgentHasEnded() throws Exception {
        Path program = Files.writeString(folder.resolve("fastdp-cni"), "program");
        Path host = folder.resolve("host");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, StandardCharsets.UTF_8);
        Console console = new Console(printed, printed);
        Map<String, String> environment = Map.of(
                "HOST_ROOT",
                host.toString(),
                "DB_PREFIX",
                folder.resolve("db/weave-net").toString());
        new SetupCniCommand(program, environment, console).run(List.of());
        for (String file : List.of(
                "host/opt/cni/bin/portmap",
                "host/etc/cni/net.d/20-other.conflist",
                "db/weave-netipam.journal",
                "db/other",
                "run/cni.sock",
                "run/deleted/c1:eth0:weave-net")) {
            Files.createDirectories(folder.resolve(file).getParent());
            Files.writeString(folder.resolve(file), "");
        }

        AllocationStore agent =
                AllocationStore.open(folder.resolve("db/weave-net").toString());
        Runnable pause = () -> {
            assertThat(files()).as("while the agent runs").contains("db/weave-netipam.journal", "run/cni.sock");
            agent.close();
        };

        int status = new KubeRemoveCommand(
                        environment,
                        console,
                        (bridge, datapath) -> List.of(bridge, "table ip fastdp"),
                        folder.resolve("run"),
                        pause)
                .run(List.of());

        assertThat(status).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("waiting until the agent of this node has exited", ", weave, table ip fastdp, ");
        assertThat(files())
                .containsExactly(
                        "db/other", "fastdp-cni", "host/etc/cni/net.d/20-other.conflist", "host/opt/cni/bin/portmap");
    }

    @Test
    void secondaryNetworkLeavesTheFilesOfThePrimary() throws Exception {
        PrintStream printed = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
        Console console = new Console(printed, printed);
        Map<String, String> environment = Map.of(
                "SECONDARY_NETWORK", "1",
                "HOST_ROOT", folder.resolve("host").toString(),
                "DB_PREFIX", folder.resolve("db/weave-net").toString());
        Path program = Files.writeString(folder.resolve("fastdp-cni"), "program");
        new SetupCniCommand(program, environment, console).run(List.of());
        Path configurations = Files.createDirectories(folder.resolve("host/etc/cni/net.d"));
        Files.writeString(configurations.resolve("10-weave.conflist.saved"), "");

        new KubeRemoveCommand(environment, console, (bridge, datapath) -> List.of(), folder.resolve("run"), () -> {})
                .run(List.of());

        assertThat(files()).containsExactly("fastdp-cni", "host/etc/cni/net.d/10-weave.conflist.saved");
    }

    private List<String> files() {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile)
                    .map(file -> folder.relativize(file).toString())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
