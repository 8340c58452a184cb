package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.testing.HandshakeOverlay;
import io.fastdp.mesh.testing.SimulatedNetwork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerRpcHandlerTest {
    private static final RpcKind<Flags, Flags> ECHO =
            RpcKind.of("echo", RpcKind.Access.MEMBERS, Flags.class, Flags.class);

    record Flags(List<Boolean> a) implements JsonRecord {}

    private final Mesh mesh = Mesh.create(
            MeshConfig.of(new MeshConfig.Identity(PeerName.of(1), "host1", PeerUid.of(1), Optional.empty())),
            new SimulatedNetwork(1).host(SimulatedNetwork.address(1)),
            new HandshakeOverlay(Optional.empty()),
            event -> {});
    private final PeerRpc questions = PeerRpc.on(mesh, false, Set::of);
    private final FakeAgentControl agent = new FakeAgentControl();

    @AfterEach
    void close() {
        questions.close();
    }

    private ApiResponse ask(ListenerRole surface, String method, Map<String, List<String>> parameters) {
        ApiRouter router = ApiFixtures.router(agent);
        return router.handle(surface, new ApiRequest(method, "/ask", parameters, false, false, false))
                .toCompletableFuture()
                .join();
    }

    private ApiResponse ask(Map<String, List<String>> parameters) {
        agent.peerRpc = Optional.of(questions);
        return ask(ListenerRole.CONTROL, "POST", parameters);
    }

    @Test
    void answersOfAllNodesComeAsJson() {
        questions.register(ECHO, (asker, arguments) -> arguments);

        ApiResponse answer =
                ask(Map.of("kind", List.of("echo"), "node", List.of("*"), "arguments", List.of("{\"a\":[true]} rest")));

        assertThat(answer.body())
                .isEqualTo("{\"answers\":[{\"peer\":\"00:00:00:00:00:01\",\"node\":\"host1\",\"outcome\":\"answered\","
                        + "\"reason\":\"\",\"answer\":{\"a\":[true]}}]}\n");
    }

    @Test
    void aPeerThatHasLeftTheMeshDoesNotFailTheRequestToOthers() {
        questions.register(ECHO, (asker, arguments) -> arguments);

        ApiResponse answer = ask(Map.of("kind", List.of("echo"), "node", List.of("host1", "00:00:00:00:00:02")));

        assertThat(answer.body())
                .contains(
                        "\"node\":\"host1\",\"outcome\":\"answered\"",
                        "\"outcome\":\"unable\",\"reason\":\"it is not connected to the mesh\"");
    }

    @Test
    void wrongParametersAreNamed() {
        Map<String, List<String>> echo = Map.of("kind", List.of("echo"), "node", List.of("host2"));

        assertThat(ask(echo).status()).isEqualTo(400);
        assertThat(ask(echo).body()).startsWith("no node of the mesh is called host2");
        assertThat(ask(Map.of()).body()).contains("\"kind\" is missing");
        assertThat(ask(Map.of("kind", List.of("echo"), "within", List.of("soon")))
                        .status())
                .isEqualTo(400);
        assertThat(ask(Map.of("kind", List.of("echo"), "arguments", List.of("[]")))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void onlyTheControlAddressAsksAndOnlyWhenTheAgentIsThere() {
        assertThat(ask(ListenerRole.STATUS, "POST", Map.of()).status()).isEqualTo(404);
        assertThat(ask(ListenerRole.CONTROL, "GET", Map.of()).status()).isEqualTo(405);
        assertThat(ask(ListenerRole.CONTROL, "POST", Map.of()).status()).isEqualTo(503);
    }
}
