package io.fastdp.mesh;

import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerId;
import java.util.List;

/**
 * An event that a {@link Mesh} reports to its listener, such as a new connection or a changed topology. Events are
 * delivered in order on the mesh's event loop. They are immutable, so the listener may hand them to another thread.
 */
public sealed interface MeshEvent {
    /** Topology, routes or short ids changed. Only the newest view matters. */
    record ViewChanged(MeshView view) implements MeshEvent {}

    /** A peer can no longer be reached over any path and was forgotten. */
    record PeerLost(PeerId peer) implements MeshEvent {}

    /**
     * A connection to a peer exists; packets do not flow yet.
     *
     * @param restarted the peer has a new process, so earlier knowledge about it is invalid
     */
    record ConnectionAdded(PeerId remote, long connectionUid, boolean outbound, boolean restarted)
            implements MeshEvent {}

    /** The overlay of a connection works. */
    record ConnectionEstablished(PeerId remote, long connectionUid) implements MeshEvent {}

    /**
     * A connection that had been added ended.
     *
     * @param text the logged reason
     */
    record ConnectionClosed(PeerId remote, long connectionUid, CloseReason reason, String text) implements MeshEvent {}

    /**
     * The direct peers changed, or one of them turned out to be ourselves.
     *
     * @param targets the direct peers as given
     * @param promising how many of them are worth dialling: not those where this peer, or another one with its name,
     *     answers
     */
    record TargetsChanged(List<String> targets, int promising) implements MeshEvent {
        public TargetsChanged {
            targets = List.copyOf(targets);
        }
    }

    /** The mesh cannot go on, for example because its listening socket broke; the process should end. */
    record Fatal(String text) implements MeshEvent {}
}
