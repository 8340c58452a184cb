package io.fastdp.diagnostics.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.diagnostics.rpc.RpcMessage.MalformedMessageException;
import io.fastdp.mesh.testing.Fuzzing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Test;

class RpcMessageTest {
    private static final Map<String, Object> CONTENT =
            Map.of("kind", "trace", "arguments", Map.of("ports", List.of(80), "to", "10.32.0.1\u001b"));

    @Test
    void whatWasWrittenIsRead() throws MalformedMessageException {
        RpcMessage read = RpcMessage.decode(
                RpcMessage.of(RpcMessage.Type.REQUEST, -5, CONTENT).encode());

        assertThat(read.type()).isEqualTo(RpcMessage.Type.REQUEST);
        assertThat(read.requestId()).isEqualTo(-5);
        assertThat(read.content().members()).isEqualTo(CONTENT);
    }

    @Test
    void requestHasTheReleasedFormat() {
        assertThat(JsonWriter.compact(new RpcMessage.Request("doctor", 9000, JsonField.root(Map.of()))))
                .isEqualTo("{\"kind\":\"doctor\",\"within\":9000,\"arguments\":{}}");
    }

    @Test
    void whatUnpacksToMuchIsRefusedBeforeItTakesMemory() {
        byte[] bomb = message(RpcMessage.Type.RESPONSE, "{\"a\":\"" + "a".repeat(8 << 20) + "\"}");

        assertThat(bomb.length).isLessThan(RpcMessage.MAX_RESPONSE_SIZE);
        assertThatThrownBy(() -> RpcMessage.decode(bomb).json()).hasMessageContaining("exceeds 262144");
    }

    @Test
    void anAnswerThatTheOtherSideWouldNotTakeBecomesARefusal() throws MalformedMessageException {
        RpcMessage answer = RpcMessage.response(1, Map.of("flows", "f".repeat(RpcMessage.MAX_RESPONSE_SIZE)));

        assertThat(answer.type()).isEqualTo(RpcMessage.Type.REFUSAL);
        assertThat(answer.content().members())
                .extractingByKey("reason")
                .asString()
                .contains("too large");
    }

    @Test
    void whatFollowsTheObjectIsNoPartOfIt() throws MalformedMessageException {
        byte[] two = message(RpcMessage.Type.RESPONSE, "{\"a\":true} ,\"outcome\":\"answered\"}");

        assertThat(RpcMessage.decode(two).json()).isEqualTo("{\"a\":true}");
    }

    @Test
    void deepNestingIsWrittenOnTheSmallStackOfAnAgentsThread() throws InterruptedException {
        byte[] deep = message(RpcMessage.Type.RESPONSE, "{\"a\":" + "[".repeat(99) + "]".repeat(99) + "}");
        StringBuilder text = new StringBuilder();
        Thread small = new Thread(null, () -> text.append(json(deep)), "small", 256 << 10);

        small.start();
        small.join();

        assertThat(text).hasSize(99 * 2 + 6);
    }

    @Test
    void deeperNestingIsRefused() {
        byte[] deep = message(RpcMessage.Type.RESPONSE, "{\"a\":" + "[".repeat(100) + "]".repeat(100) + "}");

        assertThatThrownBy(() -> RpcMessage.decode(deep).json()).isInstanceOf(MalformedMessageException.class);
    }

    @Test
    void anyOctetsAreReadOrRefused() {
        List<byte[]> valid = List.of(
                RpcMessage.of(RpcMessage.Type.REQUEST, 1, CONTENT).encode(),
                RpcMessage.of(RpcMessage.Type.ACK, 2, Map.of()).encode(),
                RpcMessage.response(3, CONTENT).encode(),
                RpcMessage.refusal(4, "no").encode());

        int accepted = Fuzzing.run(7, valid, MalformedMessageException.class, octets -> {
            RpcMessage message = RpcMessage.decode(octets);
            var unusedText = message.json();
        });

        assertThat(accepted).isPositive();
    }

    private static String json(byte[] payload) {
        try {
            return RpcMessage.decode(payload).json();
        } catch (MalformedMessageException e) {
            return e.toString();
        }
    }

    private static byte[] message(RpcMessage.Type type, String json) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (DeflaterOutputStream out = new DeflaterOutputStream(packed)) {
            out.write(json.getBytes(UTF_8));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return new RpcMessage(type, 1, packed.toByteArray()).encode();
    }
}
