package io.fastdp.kubernetes.api;

import java.nio.ByteBuffer;

/**
 * Receives a streamed response from the Kubernetes API server, such as a list or a watch. All calls come on one thread,
 * and no more data is read until a call returns.
 */
public interface ResponseListener {
    /** The server responded with a success status; the body follows. */
    void started();

    /** Receives the next chunk of the body. */
    void read(ByteBuffer part);

    /** The response is complete. No call follows this one or {@link #failed}. */
    void ended();

    /** The server returned an error, was unreachable, or closed the connection. */
    void failed(ApiException failure);
}
