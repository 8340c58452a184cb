package io.fastdp.agent.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentStartupWaiterTest {
    private static final String RUNS = "the agent runs; 'fastdp status connections' shows its peers\n";

    @TempDir
    Path root;

    private final ScriptedAgent agent = new ScriptedAgent();
    private boolean serviceRuns = true;

    @AfterEach
    void stopAgent() throws IOException {
        agent.close();
    }

    @Test
    void aSlowAgentIsAwaitedWhileItsServiceRuns() {
        for (int i = 0; i < 20; i++) {
            agent.on("GET /status", 503, "not ready");
        }
        agent.on("GET /status", 200, "ready");

        assertThat(startup().await(Duration.ZERO)).isTrue();
        assertThat(agent.asked()).hasSize(21);
    }

    @Test
    void aServiceThatKeepsFailingIsNotAwaited() {
        serviceRuns = false;

        assertThat(startup().await(Duration.ZERO)).isFalse();
        assertThat(agent.asked()).hasSize(10);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "null | true",
                "[{\"Size\":4,\"Peer\":\"p\",\"Nickname\":\"\",\"IsKnownPeer\":true}] | false",
                "'' | false"
            })
    void anAllocatorWithoutARingIsReported(String entries, boolean reported) {
        String ipam = ",\"IPAM\":{\"Range\":\"10.32.0.0/12\",\"PendingAllocates\":null,\"Entries\":" + entries + "}";
        String report = """
                {"Router":{"Name":"n","NickName":"","Port":6783,"Connections":null,"UnicastRoutes":[],"MACs":null}%s}
                """.formatted(entries.isEmpty() ? "" : ipam);
        agent.on("GET /report?tables=false", 200, report).on("GET /status/ipam", 200, "first line\nsecond line\n");

        startup().report(true, agent.console().out());

        assertThat(agent.out()).isEqualTo(RUNS + (reported ? "first line\n" : ""));
    }

    private AgentStartupWaiter startup() {
        InstallHost host =
                new InstallHost(root, true, command -> serviceRuns ? Optional.of("") : Optional.empty(), List::of);
        return new AgentStartupWaiter(host, new AgentClient(agent.address()));
    }
}
