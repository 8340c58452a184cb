package io.fastdp.multicast.kernel;

import io.fastdp.controller.forwarding.ActionBuilder;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The outer header fields by which the kernel recognises the VXLAN packets to one neighbour. Immutable.
 *
 * @param address the outer destination, before any NAT of this host
 * @param shortId the destination in the tunnel id
 */
record NeighbourPath(InetAddress address, int udpPort, ShortId shortId) {
    /** Returns empty if the neighbour has no VXLAN path or no short id. */
    static Optional<NeighbourPath> to(PeerName neighbour, ActionBuilder forwarding) {
        return forwarding
                .path(neighbour)
                .flatMap(path ->
                        forwarding.shortId(neighbour).map(id -> new NeighbourPath(path.remote(), path.udpPort(), id)));
    }
}
