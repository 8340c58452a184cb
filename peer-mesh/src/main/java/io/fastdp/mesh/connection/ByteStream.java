package io.fastdp.mesh.connection;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** A non-blocking byte stream to a peer: a TCP connection, or a simulated one in tests. Confined to the mesh loop. */
public interface ByteStream {
    /** Our end. */
    InetSocketAddress local();

    /** The other end. */
    InetSocketAddress remote();

    /** Begins to read. Called once, before anything else. */
    void start(Listener listener);

    /**
     * Queues bytes; never blocks. The stream owns the array from now on. Ignored after the end. The listener may be
     * called before this returns.
     */
    void write(byte[] bytes);

    /** Bytes queued and not yet taken by the kernel. */
    long queuedBytes();

    /** Makes the stream end after 5 s without an answer from the remote's kernel, instead of 15 s. */
    default void shortenTimeout() {}

    /** Ends the stream at once with a reset. The listener is not called again. */
    void reset();

    /** Called on the loop. */
    interface Listener {
        /** The buffer is only valid during the call. */
        void onBytes(ByteBuffer bytes);

        /** The queue has drained so far that it makes sense to write again. */
        void onDrained();

        /** The remote or the network ended the stream. No further calls follow. */
        void onEnd(StreamEnd end);
    }
}
