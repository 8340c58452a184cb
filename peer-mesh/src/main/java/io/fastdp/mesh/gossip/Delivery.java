package io.fastdp.mesh.gossip;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;

/**
 * A handle that a {@link Gossiper} gets with each received gossip payload, and through which it relays or rejects that
 * payload. The gossiper may do so later, for example on its own thread. If it does neither, the payload is dropped.
 * Thread-safe.
 */
public interface Delivery {
    /**
     * Relays data: of a broadcast to the neighbours further away from its source, of a neighbour's state to a random
     * part of the neighbours. Does nothing for a message to this peer alone.
     */
    void passOn(GossipData data);

    /**
     * Closes the connection the payload came through, and nothing else.
     *
     * @param failure the code that the connection's status shows
     * @param text why, for the log and the status
     */
    void refuse(ConnectionFailure failure, String text);

    /**
     * Asks the neighbour that the payload came from for the whole part of an owner, if it compares states: see {@link
     * ComparedGossiper}.
     */
    default void askFor(PeerName owner) {}
}
