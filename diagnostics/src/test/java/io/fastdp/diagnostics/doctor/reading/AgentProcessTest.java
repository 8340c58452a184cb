package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentProcessTest {
    private static final String AGENT = "java io.fastdp.agent.cli.Main kube-launch";

    @TempDir
    Path proc;

    @Test
    void aChildThatHasNotExecutedItsProgramYetIsNoAgent() throws IOException {
        process(1, 0, "init");
        Path agent = process(700, 1, AGENT);
        process(453, 700, AGENT);

        assertThat(AgentProcess.agentsIn(proc)).containsExactly(agent);
    }

    @Test
    void theFirstProcessOfAContainerIsAnAgent() throws IOException {
        Path agent = process(1, 0, AGENT);

        assertThat(AgentProcess.agentsIn(proc)).containsExactly(agent);
    }

    @Test
    void anAgentThatExitsDuringTheSearchIsLeftOut() throws IOException {
        Files.delete(process(700, 1, AGENT).resolve("stat"));

        assertThat(AgentProcess.agentsIn(proc)).isEmpty();
    }

    private Path process(int pid, int parent, String command) throws IOException {
        Path folder = Files.createDirectory(proc.resolve(String.valueOf(pid)));
        Files.writeString(folder.resolve("cmdline"), (command + " ").replace(' ', '\0'));
        Files.writeString(folder.resolve("stat"), pid + " (a name) S " + parent + " 1 1 0\n");
        return folder;
    }
}
