package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

class ApiRouterTest {
    private final FakeAgentControl agent = new FakeAgentControl();
    private final ApiRouter router = ApiFixtures.router(agent);

    @ParameterizedTest
    @CsvSource({
        "/status, 200, 200, 404",
        "/status/targets, 200, 200, 404",
        "/status/connections, 200, 200, 404",
        "/status/peers, 200, 200, 404",
        "/status/dns, 500, 500, 404",
        "/status/ipam, 500, 500, 404",
        "/status/nothing, 404, 404, 404",
        "/report, 200, 200, 404",
        "/metrics, 200, 200, 200",
        "/connect, 405, 404, 404",
        "/forget, 405, 404, 404",
        "/attach, 405, 404, 404",
        "/detach, 405, 404, 404",
        "/attach-bridge, 405, 404, 404",
        "/detach-bridge, 405, 404, 404",
        "/expose/10.32.0.1/12, 405, 404, 404",
        "/peer, 405, 404, 404",
        "/, 404, 404, 404",
        "/statusx, 404, 404, 404",
    })
    void eachListenerOffersItsPages(String path, int control, int status, int metrics) {
        assertThat(get(ListenerRole.CONTROL, path).status()).isEqualTo(control);
        assertThat(get(ListenerRole.STATUS, path).status()).isEqualTo(status);
        assertThat(get(ListenerRole.METRICS, path).status()).isEqualTo(metrics);
    }

    @Test
    void reportForTheDoctorHasConnectionsAndNoTables() throws IOException {
        InProcessDoctorClient pages = new InProcessDoctorClient(agent);

        assertThat(JsonWriter.goCompact(pages.report()))
                .contains("\"NickName\"", "\"Connections\"", "\"Address\"")
                .doesNotContain("FlowKeys", "\"ShortID\"", "\"LastSeen\"");
        assertThat(get(ListenerRole.CONTROL, "/report").body()).contains("\"ShortID\"");
        assertThat(pages.counters()).containsOnlyKeys(StatusSource.Counter.values());
    }

    @Test
    void reportLeavesItsTablesOutIfAskedTo() {
        ApiResponse brief =
                answer(new ApiRequest("GET", "/report", Map.of("tables", List.of("false")), false, false, false));

        assertThat(brief.body()).contains("\"Connections\"").doesNotContain("FlowKeys", "\"ShortID\"", "\"LastSeen\"");
    }

    @Test
    void shortReportHasRoutesAndTheMacAddressThatIsAskedFor() throws IOException {
        String mac = agent.status().router().macs().get(0).mac();
        Map<String, List<String>> query = Map.of("tables", List.of("false"), "mac", List.of(mac));

        ApiResponse brief = answer(new ApiRequest("GET", "/report", query, false, false, false));

        assertThat(brief.body()).contains("\"Via\"", mac).containsOnlyOnce("\"LastSeen\"");
        assertThat(new InProcessDoctorClient(agent).ownerOf(MacAddress.parse(mac)))
                .map(RouterReport.MacOwner::mac)
                .contains(mac);
    }

    @Test
    void longTextIsMadePartByPartAndIsTheSame() {
        List<Integer> read = new ArrayList<>();
        List<Integer> rows = IntStream.range(0, 300_000).boxed().toList();
        ObjectNode table = Json.object().putPOJO("Rows", Lists.transform(rows, row -> read.add(row) ? row : 0));

        ApiResponse response = ApiResponse.inParts(200, "application/json", JsonWriter.goIndentedChunks(table));

        assertThat(read.size()).isLessThan(rows.size() / 2);
        StringBuilder text = new StringBuilder(response.body());
        for (Optional<ApiResponse.Rest> rest = response.rest(); rest.isPresent(); ) {
            ApiResponse.Part part = rest.get().next().toCompletableFuture().join();
            text.append(part.text());
            rest = part.rest();
        }
        assertThat(text.toString())
                .isEqualTo(rows.stream()
                        .map(row -> "        " + row)
                        .collect(Collectors.joining(",\n", "{\n    \"Rows\": [\n", "\n    ]\n}")));
    }

    @Test
    void unknownPathsAndWrongMethodsUseWeaveNetsMessages() {
        ApiResponse notFound = get(ListenerRole.CONTROL, "/x");
        ApiResponse wrongMethod = answer(new ApiRequest("POST", "/status", Map.of(), false, false, false));

        assertThat(notFound.body()).isEqualTo("404 page not found\n");
        assertThat(wrongMethod.status()).isEqualTo(405);
    }

    @Test
    void pagesAre503WithTheSameTextWhileStarting() {
        String ready = get(ListenerRole.CONTROL, "/status").body();
        AgentStatus was = agent.status;
        agent.status =
                new StatusBuilder(was).with(StatusBuilder.STARTING.health()).build();

        ApiResponse starting = get(ListenerRole.CONTROL, "/status");

        assertThat(starting.status()).isEqualTo(503);
        assertThat(starting.body()).isEqualTo(ready);
    }

    @Test
    void reportIsJsonOrTheTemplatesOutput() {
        ApiResponse json = answer(new ApiRequest("GET", "/report", Map.of(), true, false, false));
        ApiResponse template = report("{{.Version}}");
        ApiResponse bad = report("{{nope}}");
        ApiResponse failing = report("{{.DNS.Domain}}");
        ApiResponse two =
                answer(new ApiRequest("GET", "/report", Map.of("format", List.of("a", "b")), false, false, false));

        assertThat(json.contentType()).isEqualTo("application/json");
        assertThat(json.body()).isEqualTo(JsonWriter.goIndented(ReportBuilder.of(agent.status)));
        assertThat(template).isEqualTo(ApiResponse.ok("2.8.1"));
        assertThat(bad).isEqualTo(ApiResponse.error(400, "template: format:1: function \"nope\" not defined"));
        assertThat(failing.status()).isEqualTo(500);
        assertThat(two).isEqualTo(ApiResponse.error(400, "error: must supply one format parameter"));
    }

    @Test
    void connectAddsReplacesAndNamesBadPeers() {
        agent.targets.add("old");

        ApiResponse added = post("/connect", Map.of("peer", List.of("10.0.0.1", "10.0.0.2:7000")));
        ApiResponse bad = post("/connect", Map.of("peer", List.of("a b", "10.0.0.3", "c d")));
        List<String> before = List.copyOf(agent.targets);
        ApiResponse replaced = post("/connect", Map.of("peer", List.of("new"), "replace", List.of("true")));

        assertThat(added).isEqualTo(ApiResponse.ok(""));
        assertThat(bad.status()).isEqualTo(400);
        assertThat(bad.body().lines())
                .containsExactly(
                        "invalid peer name \"a b\", should be host[:port]",
                        "invalid peer name \"c d\", should be host[:port]");
        assertThat(before).containsExactly("old", "10.0.0.1", "10.0.0.2:7000", "10.0.0.3");
        assertThat(replaced.status()).isEqualTo(200);
        assertThat(agent.targets).containsExactly("new");
    }

    @Test
    void forgetRemovesTargets() {
        agent.targets.addAll(List.of("a", "b"));

        ApiResponse response = post("/forget", Map.of("peer", List.of("a")));

        assertThat(response).isEqualTo(ApiResponse.ok(""));
        assertThat(agent.targets).containsExactly("b");
    }

    @Test
    void deletingOurPeerMakesTheAgentLeave() {
        ApiResponse response = answer(new ApiRequest("DELETE", "/peer", Map.of(), false, false, false));

        assertThat(response.status()).isEqualTo(204);
        assertThat(agent.left).isTrue();
    }

    /** A probe that fails has the agent started anew, which helps against nothing else. */
    @Test
    void anAgentThatHangsIsNotLiveAndOneThatIsNotReadyIs() {
        AgentStatus was = agent.status;
        agent.status = new StatusBuilder(was)
                .notReady(new Problem(ProblemCode.NO_PEER_REACHABLE, "no other node can be reached"))
                .build();

        assertThat(get(ListenerRole.METRICS, "/live")).isEqualTo(ApiResponse.ok("ok\n"));
        agent.hang = Optional.of("at one piece of work for 61 s");
        assertThat(get(ListenerRole.METRICS, "/live").status()).isEqualTo(500);
    }

    @Test
    void attachAndDetachPassTheRequestOn() {
        Map<String, List<String>> form =
                Map.of("container", List.of("/run/netns/pod1"), "cidr", List.of("10.32.0.7/12"), "id", List.of("c1"));

        ApiResponse attached = post("/attach", form);
        ApiResponse detached = post("/detach", form);
        ApiResponse again = post("/detach", form);

        assertThat(attached).isEqualTo(ApiResponse.ok("10.32.0.7\n"));
        assertThat(detached).isEqualTo(ApiResponse.ok("10.32.0.7\n"));
        assertThat(again).isEqualTo(ApiResponse.ok("\n"));
    }

    @Test
    void wantedAddressesComeFromTheAllocator() {
        Map<String, List<String>> form =
                Map.of("container", List.of("pod1"), "address", List.of("ip:10.32.0.9/12", "net:default"));

        assertThat(post("/attach", form).status()).as("none are handed out").isEqualTo(404);
        agent.addresses = Optional.of(agent.bridge);

        assertThat(post("/attach", Map.of("container", List.of("pod1"), "address", List.of("net:default"))))
                .isEqualTo(ApiResponse.ok("10.32.0.1\n"));
        assertThat(post("/expose", Map.of("address", List.of("10.32.0.9/12"))))
                .isEqualTo(ApiResponse.ok("10.32.0.9\n"));
        assertThat(post("/attach", Map.of("container", List.of("pod2"), "address", List.of("10.32.0.9/12"))))
                .isEqualTo(ApiResponse.error(400, "Unable to claim: address 10.32.0.9/12 is in use"));
    }

    @Test
    void theBridgeGetsAnAddressAndLosesIt() {
        ApiResponse exposed = post("/expose/10.32.0.1/12", Map.of("skipNAT", List.of("true")));
        ApiResponse hidden = answer(new ApiRequest("DELETE", "/expose/10.32.0.1/12", Map.of(), false, false, false));
        ApiResponse again = answer(new ApiRequest("DELETE", "/expose/10.32.0.1/12", Map.of(), false, false, false));

        assertThat(exposed.status()).isEqualTo(204);
        assertThat(hidden).isEqualTo(ApiResponse.ok("10.32.0.1\n"));
        assertThat(again).isEqualTo(ApiResponse.ok("\n"));
        assertThat(post("/expose/10.32.0.1", Map.of()))
                .isEqualTo(ApiResponse.error(
                        400, "unable to parse ip addr: invalid CIDR address: 10.32.0.1, should be like 10.32.0.1/12"));
        agent.bridge.trouble = Optional.of(new IllegalStateException("no bridge"));
        assertThat(post("/expose/10.32.0.1/12", Map.of()))
                .isEqualTo(ApiResponse.error(500, "unable to expose: no bridge"));
    }

    @Test
    void otherBridgesAreJoinedAndParted() {
        Map<String, List<String>> docker = Map.of("bridge", List.of("docker0"));

        assertThat(post("/attach-bridge", docker)).isEqualTo(ApiResponse.noContent());
        assertThat(agent.joined).containsExactly("docker0");
        assertThat(post("/detach-bridge", docker)).isEqualTo(ApiResponse.noContent());
        assertThat(agent.joined).isEmpty();
        assertThat(post("/attach-bridge", Map.of()))
                .isEqualTo(ApiResponse.error(400, "parameter \"bridge\" is missing"));
        assertThat(post("/attach-bridge", Map.of("bridge", List.of("weave"))))
                .isEqualTo(ApiResponse.error(500, "\"weave\" is no other Linux bridge"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "4711 | 10.0.0.1 | eth0 | invalid CIDR address: 10.0.0.1, should be like 10.32.0.1/12",
                "../x | 10.0.0.1/8 | eth0 | \"../x\" names no network namespace: give a process id, an absolute path,"
                        + " or a name of 'ip netns list'",
                "4711 | 10.0.0.1/8 | much-too-long-name | invalid interface name \"much-too-long-name\":"
                        + " 1 to 15 visible characters",
            })
    void badAttachRequestsAreRefusedClearly(String container, String cidr, String ifname, String problem) {
        ApiResponse response = post(
                "/attach", Map.of("container", List.of(container), "cidr", List.of(cidr), "ifname", List.of(ifname)));

        assertThat(response).isEqualTo(ApiResponse.error(400, problem));
        assertThat(agent.bridge.requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/connect", "/forget", "/attach", "/detach", "/attach-bridge", "/expose/10.32.0.1/12"})
    void webPagesCannotChangeAnything(String path) {
        ApiRequest request = new ApiRequest("POST", path, Map.of("peer", List.of("evil")), false, false, true);

        ApiResponse response = answer(request);

        assertThat(response.status()).isEqualTo(403);
        assertThat(agent.targets).isEmpty();
    }

    private ApiResponse report(String format) {
        return answer(new ApiRequest("GET", "/report", Map.of("format", List.of(format)), false, false, false));
    }

    private ApiResponse post(String path, Map<String, List<String>> form) {
        return answer(new ApiRequest("POST", path, form, false, false, false));
    }

    private ApiResponse get(ListenerRole surface, String path) {
        return router.handle(surface, ApiFixtures.get(path))
                .toCompletableFuture()
                .join();
    }

    private ApiResponse answer(ApiRequest request) {
        return router.handle(ListenerRole.CONTROL, request)
                .toCompletableFuture()
                .join();
    }
}
