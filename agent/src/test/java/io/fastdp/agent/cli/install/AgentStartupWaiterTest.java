package io.fastdp.agent.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.nio.file.Files;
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

        startup().report(ServiceConfig.INITIAL, true, agent.console().out());

        assertThat(agent.out()).isEqualTo(RUNS + (reported ? "first line\n" : ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | only if Docker uses the agent for DNS",
                "{\"dns\": [\"192.0.2.1\"]} | write {\"dns\": [\"172.17.0.1\"]} into /etc/docker/daemon.json",
                "{\"dns\": [\"172.17.0.1\", \"192.0.2.1\"]} | other name servers besides the agent"
            })
    void dockerShouldUseOnlyTheAgentForDns(String settings, String note) throws Exception {
        assertThat(reportWithDocker(settings)).contains(note);
    }

    @Test
    void correctSettingsOfDockerNeedNoNote() throws Exception {
        assertThat(reportWithDocker("{\"dns\": [\"172.17.0.1\"]}")).isEqualTo(RUNS);
    }

    private String reportWithDocker(String settings) throws IOException, UsageException {
        Files.writeString(Files.createDirectories(root.resolve("etc/docker")).resolve("daemon.json"), settings);
        agent.on("GET /dns-address", 200, "172.17.0.1");
        startup()
                .report(
                        ServiceConfig.INITIAL.updated(InstallOptions.of(InstallOptions.parse(List.of("--docker")))),
                        true,
                        agent.console().out());
        return agent.out();
    }

    private AgentStartupWaiter startup() {
        InstallHost host =
                new InstallHost(root, true, command -> serviceRuns ? Optional.of("") : Optional.empty(), List::of);
        return new AgentStartupWaiter(host, new AgentClient(agent.address()));
    }
}
