package io.fastdp.mesh.connection;

import io.fastdp.mesh.wire.ProtocolMessage;

/**
 * A mesh connection as the overlay (the data plane for container traffic) sees it. Through it, the overlay sends
 * control messages to the remote peer, and tells the mesh whether it can carry traffic to that peer.
 *
 * <p>Thread-safe: calls from other threads are handed to the mesh's event loop. Calls after the connection has ended
 * are ignored. {@code toString} gives the connection's name in the log, {@code ->[ip:port|name(nick)]}.
 */
public interface OverlayLink {
    /**
     * Sends a control message. One that would crash an old peer (an overlay index outside the common list) is dropped
     * and logged.
     */
    void send(ProtocolMessage control);

    /** The first overlay of the connection works: the connection becomes established. Later calls do nothing. */
    void established();

    /** No overlay of the connection works any more: the connection is closed. */
    void failed(String reason);

    /** Whether the connection runs inside an encrypted tunnel of the application. */
    default boolean isTunnelled() {
        return false;
    }

    /** Whether the handshake has shown that a router translates either end's address. */
    default boolean passesNat() {
        return false;
    }
}
