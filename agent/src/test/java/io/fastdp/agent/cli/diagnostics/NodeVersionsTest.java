package io.fastdp.agent.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.rpc.RpcResult.Detail;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeVersionsTest {
    private static final String OWN = "0.8.0+g3b79c602";

    private final NodeVersions versions = new NodeVersions();

    @BeforeEach
    void addThisNode() {
        versions.addOwn(OWN);
    }

    @Test
    void oneVersionNeedsNoNote() {
        versions.add(answered("node02", Map.of("version", OWN)));
        versions.add(failed("disconnected", Detail.NONE));

        assertThat(text()).isEmpty();
        assertThat(versions.note()).isEmpty();
    }

    @Test
    void releasedAgentsAndWeaveNetAreListed() throws IOException {
        versions.add(answered("node02", Map.of("version", OWN)));
        versions.add(answered("node03", Map.of("version", "0.7.0+ga2795e58")));
        versions.add(failed("node04", Detail.WEAVE_NET));

        assertThat(text()).isEqualTo("""
                note: the nodes run different versions
                    0.8.0+g3b79c602: this node, node02
                    0.7.0+ga2795e58: node03
                    Weave Net: node04
                    fix: finish the upgrade or the migration, so that all nodes run one version
                """);
        assertThat(Json.read(Json.write(versions.note().orElseThrow())))
                .containsEntry(
                        "versions",
                        Map.of(
                                OWN,
                                List.of("this node", "node02"),
                                "0.7.0+ga2795e58",
                                List.of("node03"),
                                "Weave Net",
                                List.of("node04")));
    }

    @Test
    void aSilentNodeIsNotSaidToDiffer() {
        versions.add(failed("node02", Detail.UNACKNOWLEDGED));

        assertThat(text()).isEmpty();
    }

    @Test
    void controlCharactersOfAnotherNodeAreNotPrinted() {
        versions.add(answered("node02", Map.of("version", "\033[2J")));

        assertThat(text()).contains("node02").doesNotContain("\033");
    }

    private String text() {
        return versions.text(nodes -> String.join(", ", nodes));
    }

    private static RpcReply<DoctorRpcHandler.Response> answered(String node, Map<String, Object> answer) {
        return new RpcReply<>(
                node,
                "",
                Optional.empty(),
                false,
                Detail.NONE,
                () -> DoctorRpcHandler.KIND.readResponse(JsonField.root(answer)));
    }

    private static RpcReply<DoctorRpcHandler.Response> failed(String node, Detail detail) {
        return new RpcReply<>(
                node,
                "",
                Optional.of("no response"),
                false,
                detail,
                answered(node, Map.of()).response());
    }
}
