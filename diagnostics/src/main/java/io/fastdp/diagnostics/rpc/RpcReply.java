package io.fastdp.diagnostics.rpc;

import io.fastdp.base.json.JsonFieldException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One node's reply to a request of an {@link RpcClient}. All of its texts are safe to print.
 *
 * @param node the node's nickname, or its peer name if it has none
 * @param peer its peer name
 * @param refusal why there is no response; empty if there is one
 * @param isLate whether the request timed out
 * @param detail what the lack of a response says about the node's program
 */
public record RpcReply<R>(
        String node,
        String peer,
        Optional<String> refusal,
        boolean isLate,
        RpcResult.Detail detail,
        Supplier<R> response) {
    /** Returns the response as {@link RpcKind#readResponse} reads it. A refusal counts as an object without members. */
    public R answer() {
        return response.get();
    }

    /** Returns the response, or throws with the reason why it is missing or malformed. */
    public R answerOrThrow() throws IOException {
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
        try {
            return answer();
        } catch (JsonFieldException e) {
            throw new IOException("its response is malformed: " + e.getMessage(), e);
        }
    }
}
