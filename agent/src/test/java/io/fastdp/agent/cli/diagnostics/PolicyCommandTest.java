package io.fastdp.agent.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.ScriptedAgent;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.flows.feature.RecordedConnections;
import io.fastdp.policy.feature.PolicyCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyCommandTest {
    private static final String EXPLAIN = "GET /policy/explain?json=false&source=web-0&destination=db-0&port=53%2Fudp";

    @AutoClose
    private final ScriptedAgent agent = new ScriptedAgent();

    private Map<String, String> environment = Map.of();

    private int run(String input, String... arguments) {
        return new PolicyCommand(
                        () -> new AgentClient(agent.address()),
                        environment,
                        new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                        agent.console(),
                        new RecordedConnections())
                .run(List.of(arguments));
    }

    @ParameterizedTest
    @CsvSource({"allowed, 0", "blocked, 1", "unknown, 2"})
    void exitStatusIsTheVerdict(String verdict, int status) {
        agent.on(EXPLAIN, 200, verdict + ": web-0 to db-0\n");
        agent.on(EXPLAIN.replace("false", "true"), 200, "{\"verdict\":\"" + verdict + "\"}\n");

        assertThat(run("", "explain", "web-0", "db-0", "53/udp")).isEqualTo(status);
        assertThat(run("", "explain", "--json", "web-0", "db-0", "53/udp")).isEqualTo(status);

        assertThat(agent.out())
                .startsWith(verdict + ": web-0 to db-0\n")
                .endsWith("{\"verdict\":\"" + verdict + "\"}\n");
    }

    /** Exit status 1 would mean that the connection is blocked. */
    @Test
    void errorsHaveTheirOwnExitStatus() {
        agent.on(EXPLAIN, 400, "no pod is named \"web-0\"\n");

        assertThat(run("", "explain", "web-0", "db-0", "53/udp")).isEqualTo(2);
        assertThat(agent.err()).isEqualTo("fastdp: no pod is named \"web-0\"\n");
        assertThat(run("", "explain", "web-0", "db-0")).isEqualTo(2);
        assertThat(run("", "explian", "web-0")).isEqualTo(2);
        assertThat(agent.err()).contains("did you mean 'explain'?");
        assertThat(new PolicyCommand(
                                () -> {
                                    throw new IOException("no agent");
                                },
                                Map.of(),
                                new ByteArrayInputStream(new byte[0]),
                                agent.console(),
                                new RecordedConnections())
                        .run(List.of()))
                .isEqualTo(2);
    }

    @Test
    void policiesOfAFileAreSentWithTheirNamespace() {
        agent.on("POST /policy/check", 200, "blocked: 1 of 1 connection\n");

        int status = run(
                "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: a}\n---\napiVersion: v1\nkind: Service\nmetadata: {name: web}\n",
                "check",
                "-",
                "-n",
                "shop");

        assertThat(status).isEqualTo(1);
        assertThat(agent.err().lines())
                .containsExactly(
                        "fastdp: skipped objects that are not a NetworkPolicy: Service web",
                        "fastdp: the flow history was not used: the agent's report is unavailable: 404 page not found");
        assertThat(agent.forms().get(0)).contains("\"name\":\"a\"", "\"namespace\":\"shop\"");
    }

    @Test
    void manyPoliciesAreSentPacked() {
        agent.on("POST /policy/check", 200, "allowed: all\n");
        String many = IntStream.range(0, 2000)
                .mapToObj(
                        "---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: a%d}, spec: {podSelector: {}}}\n"
                                ::formatted)
                .collect(Collectors.joining());

        assertThat(run(many, "check", "-")).isZero();
        assertThat(agent.forms().get(0)).contains("packed-policies").hasSizeLessThan(20_000);
    }

    @Test
    void fileWithoutPoliciesIsNoSuccess() {
        assertThat(run("# nothing\n", "check", "-")).isEqualTo(2);
        assertThat(agent.err()).isEqualTo("fastdp: - has no NetworkPolicy\n");
    }

    @Test
    @Tag("slow")
    void tooManyPoliciesAreRefusedBeforeTheyAreSent() {
        String large =
                "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: a}\nspec: {ingress: [{ports: ["
                        + "{port: 80},".repeat(50_000) + "]}]}\n";

        assertThat(run(large, "check", "-")).isEqualTo(2);
        assertThat(agent.err()).contains("too large");
    }

    @Test
    void addressesOfTheApiServerComeFromTheOptionOrElseFromTheEnvironment() {
        environment = Map.of("FASTDP_API_SERVERS", "192.0.2.1,variable");

        run("", "check", "-");
        run("", "suggest", "shop", "--api-servers", "option");

        assertThat(agent.err()).containsSubsequence("has \"variable\"", "has \"option\"");
    }
}
