package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class WebPageResponseTest {
    private static final String BROWSER = "text/html,application/xhtml+xml,application/xml;q=0.9,image/webp,*/*;q=0.8";

    private final FakeAgentControl agent = new FakeAgentControl();
    private final ApiRouter router = ApiFixtures.router(agent);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                BROWSER + " | true",
                "text/html | true",
                "text/html, text/plain;q=0.5 | true",
                "*/* | false",
                "'' | false",
                "application/json | false",
                "text/html, text/plain | false",
                "text/html;q=0.1, text/plain | false",
                // what java.net.HttpURLConnection sends
                "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2 | false",
            })
    void browsersGetThePageAndProgramsTheText(String accept, boolean page) {
        assertThat(RequestParser.prefersHtml(accept)).isEqualTo(page);
    }

    @Test
    void thePageRunsNothingThatIsNotInIt() {
        ApiResponse page = answer(new ApiRequest("GET", "/status", Map.of(), false, true, false));

        assertThat(page.contentType()).isEqualTo("text/html; charset=utf-8");
        assertThat(page.headers().get("content-security-policy"))
                .startsWith("default-src 'none'; script-src 'sha256-")
                .doesNotContain("unsafe");
        assertThat(page.body()).contains("uPlot").doesNotContain("{{", " src=", "@import", "url(");
    }

    @Test
    void nodesAreToldWithTheWayToThem() throws IOException {
        ApiResponse response = answer(ApiFixtures.get("/status/page"));

        JsonNode nodes = new ObjectMapper().readTree(response.body()).path("nodes");
        assertThat(nodes)
                .extracting(node -> node.path("nickname").asString() + " "
                        + node.path("way").asString() + node.path("via").asString())
                .containsExactlyInAnyOrder("node01 self", "node02 fastdp", "node03 relayednode02");
    }

    @Test
    void anAgentThatIsOfNoUseYetSaysWhy() throws IOException {
        agent.status = new StatusBuilder(agent.status)
                .notReady(new Problem(ProblemCode.NO_PEER_REACHABLE, "no other node can be reached"))
                .build();
        String waiting = answer(ApiFixtures.get("/status/page")).body();
        agent.status = StatusBuilder.STARTING;
        String starting = answer(ApiFixtures.get("/status/page")).body();

        assertThat(new ObjectMapper().readTree(waiting).at("/problems/0/what").asString())
                .isEqualTo("no other node can be reached");
        assertThat(new ObjectMapper().readTree(starting).at("/problems/0/what").asString())
                .isEqualTo("the agent is still starting");
    }

    private ApiResponse answer(ApiRequest request) {
        return router.handle(ListenerRole.STATUS, request).toCompletableFuture().join();
    }
}
