package io.fastdp.agent.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceCommandTest {

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final List<List<String>> commands = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void theSupervisorEndsTheService() throws Exception {
        Path unit = Files.createFile(directory.resolve("fastdp.service"));

        assertThat(service("stop", unit, 0).run(List.of())).isZero();
        assertThat(service("stop", unit, 5).run(List.of())).isEqualTo(1);

        assertThat(service("start", unit, 0).run(List.of())).isZero();

        assertThat(commands)
                .containsExactly(
                        List.of("systemctl", "stop", "fastdp"),
                        List.of("systemctl", "stop", "fastdp"),
                        List.of("systemctl", "start", "fastdp"));
    }

    @Test
    void withoutAServiceItSaysHowAnAgentEnds() throws Exception {
        assertThat(service("stop", directory.resolve("none"), 0).run(List.of())).isEqualTo(1);

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("the service fastdp is not installed", "SIGTERM");
        assertThat(service("start", directory.resolve("none"), 0).run(List.of()))
                .isEqualTo(1);
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("'fastdp launch'");
        assertThat(commands).isEmpty();
        assertThatThrownBy(() -> service("stop", directory, 0).run(List.of("now")))
                .isInstanceOf(UsageException.class);
    }

    private ServiceCommand service(String verb, Path unit, int status) {
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        ServiceCommand.Supervisor supervisor = command -> {
            commands.add(command);
            return status;
        };
        return new ServiceCommand(verb, List.of(unit), supervisor, new Console(out, out));
    }
}
