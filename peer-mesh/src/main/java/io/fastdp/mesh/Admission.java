package io.fastdp.mesh;

import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;

/**
 * Decides by their addresses which hosts may connect to a {@link Mesh}. The mesh resets a stream from any other address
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
}
