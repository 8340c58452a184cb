package io.fastdp.agent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.base.http.HttpReply;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.AgentTimeoutException;
import io.fastdp.feature.client.ResponseTimeout;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class AgentClientTest {
    private final List<String> notices = new ArrayList<>();

    @AutoClose
    private final ScriptedAgent agent = new ScriptedAgent();

    @Test
    void aRequestIsRepeatedAfterALateDisconnect() throws IOException {
        agent.hangsUpOn("GET /ring").on("GET /ring", 200, "done");

        HttpReply reply = new AgentClient(agent.address(), Duration.ZERO).await("GET", "/ring", timeout(30_000));

        assertThat(reply).isEqualTo(new HttpReply(200, "done"));
        assertThat(agent.asked()).containsExactly("GET /ring", "GET /ring");
    }

    @Test
    void anImmediateDisconnectIsAnError() {
        agent.hangsUpOn("GET /ring");

        AgentClient client = new AgentClient(agent.address(), Duration.ofSeconds(30));

        assertThatThrownBy(() -> client.await("GET", "/ring", timeout(30_000)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the server there is not a fastdp agent");
        assertThat(agent.asked()).hasSize(1);
    }

    @Test
    void theNoticeRunsOnceAndTheTimeoutExpires() {
        agent.silentOn("GET /ring");

        AgentClient client = new AgentClient(agent.address(), Duration.ZERO);

        assertThatThrownBy(() -> client.await("GET", "/ring", timeout(60)))
                .isInstanceOf(AgentTimeoutException.class)
                .hasMessage("the agent at " + agent.address() + " did not respond in time");
        assertThat(notices).containsExactly("waiting");
    }

    private ResponseTimeout timeout(long limitMillis) {
        return new ResponseTimeout(
                Optional.of(Duration.ofMillis(limitMillis)), Duration.ofMillis(20), () -> notices.add("waiting"));
    }
}
