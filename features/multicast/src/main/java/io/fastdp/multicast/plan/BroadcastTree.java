package io.fastdp.multicast.plan;

import com.google.common.collect.ImmutableListMultimap;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;

/**
 * Finds the peers that a broadcast reaches through each neighbour of this node. Pure.
 *
 * <p>Every source has its own broadcast tree, yet one table serves them all. A tree consists of shortest paths, and a
 * peer with several possible parents has the one with the lowest name. The part of any tree below this node is
 * therefore contained in this node's own tree, whose branches are the next hops of its unicast routes.
 */
public final class BroadcastTree {
    private BroadcastTree() {}

    /** For each neighbour, the neighbour itself and the peers behind it, in ascending order. */
    public static ImmutableListMultimap<PeerName, PeerName> peersByNeighbour(MeshView view) {
        ImmutableListMultimap.Builder<PeerName, PeerName> peers = ImmutableListMultimap.builder();
        view.routes().unicastTable().forEach((peer, nextHop) -> {
            if (!peer.equals(view.self())) {
                peers.put(nextHop, peer);
            }
        });
        return peers.build();
    }
}
