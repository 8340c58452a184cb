package io.fastdp.mesh;

import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;

/**
 * What the topology shows of the NAT router in front of this peer. It is {@link #NONE} while this peer is connected to
 * all others. Immutable.
 *
 * @param outside the neighbours that see this peer at an address that it does not have
 * @param behindSameRouter the peers without a connection to this one that those neighbours see at that address too
 * @param lanAddress this peer's address for those peers, if there are any
 */
public record NatView(Set<PeerName> outside, Set<PeerName> behindSameRouter, Optional<InetAddress> lanAddress) {
    public static final NatView NONE = new NatView(Set.of(), Set.of(), Optional.empty());

    public NatView {
        outside = Set.copyOf(outside);
        behindSameRouter = Set.copyOf(behindSameRouter);
    }
}
