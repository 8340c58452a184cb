package io.fastdp.diagnostics.rpc;

import com.google.common.base.Suppliers;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.mesh.peer.PeerId;
import java.io.IOException;
import java.util.Optional;

/**
 * The result of a {@link PeerRpc} request to another agent: its response, or the reason why there is none. Immutable.
 *
 * @param peer the peer to which the request was sent
 * @param detail what the lack of a response says about the peer's program
 * @param reason why there is no response, as one line for an operator; empty if there is one
 * @param json the response, a JSON object; {@code {}} if there is none
 */
public record RpcResult(PeerId peer, Outcome outcome, Detail detail, String reason, String json) {
    /** How the request ended. */
    public enum Outcome {
        ANSWERED,
        /** The peer rejected the request or failed to handle it, or its response was unusable. */
        REFUSED,
        /** The request timed out. */
        LATE,
        /** The peer runs Weave Net, or is not connected to the mesh. */
        UNABLE
    }

    /** What the lack of a response says about the peer's program. */
    public enum Detail {
        NONE,
        /** The peer runs Weave Net. */
        WEAVE_NET,
        /** The peer did not even acknowledge the request, as a fastdp without peer RPC never does. */
        UNACKNOWLEDGED
    }

    /** A result as the agent passes it to a command. */
    public record Entry(
            String peer,
            String node,
            @JsonCode(ifUnknown = "REFUSED") Outcome outcome,
            @JsonCode Optional<Detail> detail,
            String reason,
            JsonField answer)
            implements JsonRecord {
        <R extends JsonRecord> RpcReply<R> replyTo(RpcKind<?, R> kind) {
            return new RpcReply<>(
                    LogMessageFormatter.singleLine(node.isBlank() ? peer : node),
                    LogMessageFormatter.singleLine(peer),
                    outcome == Outcome.ANSWERED
                            ? Optional.empty()
                            : Optional.of(LogMessageFormatter.singleLine(reason)),
                    outcome == Outcome.LATE,
                    detail.orElse(Detail.NONE),
                    Suppliers.memoize(() -> kind.readResponse(answer)));
        }
    }

    public RpcResult {
        reason = LogMessageFormatter.singleLine(reason);
    }

    static RpcResult answered(PeerId peer, String json) {
        return new RpcResult(peer, Outcome.ANSWERED, Detail.NONE, "", json);
    }

    static RpcResult failed(PeerId peer, Outcome outcome, String reason) {
        return failed(peer, outcome, Detail.NONE, reason);
    }

    static RpcResult failed(PeerId peer, Outcome outcome, Detail detail, String reason) {
        return new RpcResult(peer, outcome, detail, reason, "{}");
    }

    /** Returns the response to a request of this kind, or throws the reason why there is none. */
    public <R extends JsonRecord> R answerOrThrow(RpcKind<?, R> kind) throws IOException {
        if (outcome != Outcome.ANSWERED) {
            throw new IOException(reason);
        }
        return kind.readResponse(JsonField.parse(json));
    }

    /** Returns the JSON of an {@link Entry}. The response is already JSON, so it is embedded without parsing. */
    public String entryJson() {
        String head = JsonWriter.compact(new Entry(
                peer.name().toString(),
                peer.nickName(),
                outcome,
                Optional.of(detail).filter(it -> it != Detail.NONE),
                reason,
                JsonField.root(Json.NULL)));
        return head.substring(0, head.length() - 1) + ",\"answer\":" + json + "}";
    }
}
