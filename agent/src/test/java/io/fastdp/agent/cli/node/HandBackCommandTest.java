package io.fastdp.agent.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What goes wrong; {@code WeaveRollbackIT} has the rest. */
class HandBackCommandTest {
    private final List<String> handedBack = new ArrayList<>();

    @AutoClose
    private final ScriptedAgent agent = new ScriptedAgent();

    @TempDir
    private Path folder;

    private int handBack(String... arguments) throws IOException, UsageException {
        HandBackCommand.Devices devices = (bridge, datapath) -> {
            handedBack.add(bridge + " " + datapath);
            return List.of();
        };
        return new HandBackCommand(new AgentClient(agent.address()), devices, agent.console()).run(List.of(arguments));
    }

    @Test
    void runningAgentDoesAllItself() throws Exception {
        agent.on("GET /status", 200, "");
        agent.on("POST /hand-back", 200, "wrote data.db\n\nnot in the file: 10.32.0.1");

        assertThat(handBack("--conf-dir=" + folder)).isEqualTo(Console.OK);

        assertThat(agent.out()).contains("wrote data.db");
        assertThat(agent.err()).contains("not in the file: 10.32.0.1");
        assertThat(handedBack).isEmpty();
    }

    @Test
    void withoutSavedAddressesNothingIsChanged() {
        agent.hangsUpOn("GET /status");

        assertThatThrownBy(() -> handBack("--name=00:00:00:00:00:01", "--db-prefix=" + folder.resolve("weave")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("there is no " + folder.resolve("weaveipam.journal"));
        assertThat(handedBack).isEmpty();
    }

    @Test
    void nameThatIsNoneIsRefused() {
        agent.hangsUpOn("GET /status");

        assertThatThrownBy(() -> handBack("--name=node1"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("invalid peer name \"node1\"");
    }
}
