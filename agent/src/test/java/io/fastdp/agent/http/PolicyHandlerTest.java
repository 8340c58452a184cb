package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.feature.Feature;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.flows.feature.RecordedConnections;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.fastdp.policy.explain.KnownCluster;
import io.fastdp.policy.explain.PolicyQueries;
import io.fastdp.policy.feature.PolicyFeature;
import io.fastdp.policy.feature.PolicyHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.zip.DeflaterInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PolicyHandlerTest {
    private final FakeAgentControl agent = new FakeAgentControl();

    @BeforeEach
    void enforcePolicies() {
        var handler =
                new PolicyHandler(new PolicyQueries(new KnownCluster(), address -> false), new RecordedConnections());
        agent.instances.put(PolicyFeature.class, new Feature.Instance<PolicyStatus>() {
            @Override
            public CompletionStage<ApiResponse> answer(ApiRequest request) {
                return handler.answer(request);
            }

            @Override
            public Optional<PolicyStatus> snapshot() {
                return Optional.empty();
            }
        });
    }

    private String ask(ListenerRole surface, String request) {
        ApiRouter router = ApiFixtures.router(agent);
        EmbeddedChannel channel = new EmbeddedChannel(
                new HttpConnection.Pipeline(surface, router, new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE)));
        channel.writeInbound(Unpooled.copiedBuffer(request, StandardCharsets.UTF_8));
        StringBuilder answer = new StringBuilder();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            answer.append(part.toString(StandardCharsets.UTF_8));
            part.release();
        }
        channel.finishAndReleaseAll();
        return answer.toString();
    }

    private String get(String target) {
        return ask(ListenerRole.CONTROL, "GET " + target + " HTTP/1.0\r\n\r\n");
    }

    private String check(String policies) {
        return check("policies", policies);
    }

    private String checkPacked(String lines) throws IOException {
        try (InputStream packed =
                new DeflaterInputStream(new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)))) {
            return check("packed-policies", Base64.getUrlEncoder().encodeToString(packed.readAllBytes()));
        }
    }

    private String check(String parameter, String policies) {
        String form = parameter + "=" + URLEncoder.encode(policies, StandardCharsets.UTF_8);
        return ask(
                ListenerRole.CONTROL,
                "POST /policy/check HTTP/1.0\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: "
                        + form.length() + "\r\n\r\n" + form);
    }

    @Test
    void questionsAreAnsweredAsTextAndAsJson() {
        assertThat(get("/policy")).startsWith("HTTP/1.1 200 ").contains("Network policies on node n1: in force\n");
        assertThat(get("/policy/explain?source=web-0&destination=db-0&port=sql&json=true"))
                .contains("content-type: application/json\r\n", "{\"verdict\":\"allowed\"", "\"port\":\"5432/tcp\"");
        assertThat(check("{\"items\":[{\"metadata\":{\"namespace\":\"shop\",\"name\":\"a\"},\"spec\":{}}]}"))
                .contains("allowed: pods in shop have no connections");
    }

    @Test
    void packedPoliciesAreUnpackedUpToALimit() throws IOException {
        String line = "{\"metadata\":{\"namespace\":\"%s\",\"name\":\"a\"},\"spec\":{}}";

        assertThat(checkPacked(line.formatted("bank") + "\n" + line.formatted("shop")))
                .contains("pods in bank, shop have");
        assertThat(checkPacked((line + "\n").repeat(200_000)))
                .startsWith("HTTP/1.1 400 ")
                .contains("too large");
        assertThat(check("packed-policies", "AAAA")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void policiesMayBeLargerThanOtherBodies() {
        String large = "x".repeat(200_000);

        assertThat(check("{\"items\":[{\"metadata\":{\"namespace\":\"shop\",\"name\":\"a\"},\"spec\":{\"x\":\"" + large
                        + "\"}}]}"))
                .startsWith("HTTP/1.1 200 ");
        assertThat(ask(ListenerRole.CONTROL, "POST /connect HTTP/1.0\r\nContent-Length: 200000\r\n\r\n"))
                .startsWith("HTTP/1.1 413 ");
        assertThat(ask(ListenerRole.CONTROL, "POST /policy/check HTTP/1.0\r\nContent-Length: 2000000\r\n\r\n"))
                .startsWith("HTTP/1.1 413 ");
        assertThat(ask(ListenerRole.STATUS, "POST /policy/check HTTP/1.0\r\nContent-Length: 200000\r\n\r\n"))
                .startsWith("HTTP/1.1 413 ");
    }

    @Test
    void wrongQuestionIsOneLineWithoutControlCharacters() {
        assertThat(get("/policy/explain?source=%1b%5b2J%0aHTTP&destination=db-0&port=80"))
                .startsWith("HTTP/1.1 400 ")
                .endsWith("\r\n\r\nno pod is named \"\\x1b[2J\\nHTTP\": 'kubectl get pods -A' lists them, and anything"
                        + " else must be given by its address\n");
        assertThat(get("/policy/explain?source=a")).endsWith("parameter \"destination\" is missing\n");
        assertThat(check("[")).startsWith("HTTP/1.1 400 ").contains("is not valid JSON");
        assertThat(check("{}")).startsWith("HTTP/1.1 400 ");
        assertThat(check("{\"items\":[{}]}")).startsWith("HTTP/1.1 400 ").contains("lacks a name");
        assertThat(get("/policy/check")).startsWith("HTTP/1.1 405 ");
    }

    @Test
    void statusAddressAndWebPagesAreRefused() {
        assertThat(ask(ListenerRole.STATUS, "GET /policy HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 404 ")
                .endsWith("404 page not found\n");
        assertThat(ask(ListenerRole.CONTROL, "GET /policy HTTP/1.0\r\nOrigin: http://x\r\n\r\n"))
                .startsWith("HTTP/1.1 403 ");
    }
}
