package io.fastdp.mesh.connection;

import io.fastdp.mesh.peer.ConnectionFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The mesh's interface to the network: it listens, dials, and provides the event loop on which all callbacks run.
 * {@code NettyTransport} implements it with TCP; tests use a simulated network.
 */
public interface MeshTransport extends AutoCloseable {
    /** The loop. */
    MeshScheduler scheduler();

    /**
     * Begins to accept connections, at most 20 in a burst and then one every 50 ms.
     * Returns when the port is bound, so not to be called on the loop.
     *
     * @return the bound address
     * @throws IOException the address cannot be used; the message names it
     */
    InetSocketAddress listen(InetSocketAddress address, Acceptor acceptor) throws IOException;

    /** Dials {@code remote} from {@code local} (port 0: any). The listener is called exactly once, on the loop. */
    void dial(InetSocketAddress local, InetSocketAddress remote, DialListener listener);

    /** Resets all streams, stops listening and ends the loop. Idempotent; bounded in time. */
    @Override
    void close();

    /** Called on the loop. */
    interface Acceptor {
        /** Asked once for each connection. If the answer is false, the transport resets it and reports nothing more. */
        default boolean admits(InetAddress source) {
            return true;
        }

        void onAccepted(ByteStream stream);

        /** No further connection will be accepted. */
        void onListenFailed(String text);
    }

    /** Called on the loop. */
    interface DialListener {
        void onConnected(ByteStream stream);

        /** It failed; {@code text} is for example {@code dial tcp :0->192.0.2.16:6783: connect: connection refused} */
        void onDialFailed(String text);

        /** The same with a failure code. A transport calls one of the two methods. */
        default void onDialFailed(ConnectionFailure failure, String text) {
            onDialFailed(text);
        }
    }

    /** The address from which this host would send to another; empty if it is unknown. Sends nothing. */
    default Optional<InetAddress> sourceFor(InetAddress address) {
        return Optional.empty();
    }

    /** Whether this host has a route to an address. Does not block, and sends nothing. */
    default boolean hasRoute(InetAddress address) {
        return true;
    }
}
