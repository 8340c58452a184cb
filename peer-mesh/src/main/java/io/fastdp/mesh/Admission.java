package io.fastdp.mesh;

import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;

/**
 * Knows the members of a {@link Mesh}, and decides by their addresses which hosts may connect. The mesh resets a stream from any other address
 * before it sends a byte, and dials no such address that a peer has announced as its own. All methods are called on the
 * mesh loop, and must not block.
 */
public interface Admission {
    /** Admits every host. */
    Admission OPEN = address -> true;

    boolean admits(InetAddress address);

    /**
     * Reports the addresses that the mesh knows now. It is called after every change, and also without one.
     *
     * @param named the addresses of the direct peers, which the operator has named
     * @param seen for each other peer, the address of the connection to it. For a peer without one, the addresses at which
     *     third peers are connected to it. A peer's statements about itself are left out
     */
    default void onAddresses(Set<InetAddress> named, Map<PeerName, Set<InetAddress>> seen) {}

    /** A stream from this address was reset, because the address is not admitted. */
    default void onRefused(InetAddress address) {}

    /** A dialled peer has reset the stream before its first byte, as one does that does not admit this host. */
    default void onRefusedByPeer() {}

    /** The addresses of the members that are not in the mesh. With discovery, a few at a time are dialled, and may fail silently. */
    default Map<InetAddress, PeerName> absentMembers() {
        return Map.of();
    }

    /** Whether this peer may answer a dial although the topology does not have it. */
    default boolean isMember(PeerName peer) {
        return false;
    }

    /** Whether the host with this address, or with this name that has none, has left for good. It is neither dialled nor listed. */
    default boolean hasLeft(String host) {
        return false;
    }

    /** Whether a member that had this address is connected at another one. A failure to dial it is then no fault. */
    default boolean hasMoved(InetAddress address) {
        return false;
    }

    /** {@link Mesh#connect} has named a peer with this address. */
    default void onConnect(InetAddress address) {}

    /** {@link Mesh#forget} has named this address or host name. Returns whether it is a member's. */
    default boolean onForget(String host) {
        return false;
    }

    default void onDialFailed(InetAddress address, ConnectionFailure failure) {}
}
