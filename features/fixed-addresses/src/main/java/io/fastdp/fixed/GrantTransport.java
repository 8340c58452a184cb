package io.fastdp.fixed;

import io.fastdp.fixed.pod.Grant;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Calls {@link FixedAddresses#confirm} on any node, including this one. Thread-safe; never blocks. */
public interface GrantTransport {
    /** Returns that node's result, or fails within the timeout with a message for the operator. */
    CompletionStage<Optional<String>> send(PeerName node, Grant grant, Duration timeout);

    /** The node's agent has received the request, but has not confirmed it. */
    final class BusyException extends IOException {
        private static final long serialVersionUID = 1;

        public BusyException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }
}
