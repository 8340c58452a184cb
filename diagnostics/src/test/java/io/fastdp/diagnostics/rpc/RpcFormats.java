package io.fastdp.diagnostics.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import java.io.IOException;

/** Passes the records of an {@link RpcKind} through JSON text. */
public final class RpcFormats {
    private RpcFormats() {}

    public static JsonField parse(String json) {
        try {
            return JsonField.parse(json);
        } catch (IOException e) {
            throw new AssertionError(json, e);
        }
    }

    /** Returns a response as the requester reads it. */
    public static <R extends JsonRecord> R transmit(RpcKind<?, R> kind, Object response) {
        return kind.readResponse(parse(JsonWriter.compact(response)));
    }

    /** Checks that reading and writing neither loses nor adds a member. The JSON is given with single quotes. */
    public static <Q extends JsonRecord> void assertFormat(
            RpcKind<Q, ?> kind, String name, String request, String response) {
        JsonField sent = parse(request.replace('\'', '"'));
        JsonField answered = parse(response.replace('\'', '"'));
        assertThat(kind.name()).isEqualTo(name);
        assertThat(parse(JsonWriter.compact(kind.arguments(kind.readRequest(sent))))
                        .value())
                .isEqualTo(sent.value());
        assertThat(parse(JsonWriter.compact(kind.readResponse(answered))).value())
                .isEqualTo(answered.value());
    }
}
