package io.fastdp.multicast.gossip;

import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the chain of connections over which each peer's broadcasts reach this peer, in one view of the mesh. If a peer's
 * path is equal in two views, the topology change between them did not concern that peer's broadcasts. Not thread-safe.
 */
final class GossipPaths {
    private final MeshView view;
    private final Map<PeerName, Optional<Hop>> hops = new HashMap<>();

    private record Hop(PeerName relay, long digest) {}

    /**
     * The path from one peer to this one. Immutable.
     *
     * @param lastHop the neighbour from which the broadcasts arrive
     * @param digest a hash of the relays' run ids and of the addresses of the connections before the last one, whose
     *     ports differ after each reconnection
     */
    record Path(PeerName lastHop, boolean isDirect, long digest) {}

    GossipPaths(MeshView view) {
        this.view = view;
    }

    /**
     * Empty if the view has no route from that peer to this one. Unicast routes and broadcast trees come from the same
     * search, so a broadcast follows the unicast route.
     */
    Optional<Path> from(PeerName source) {
        long digest = 0;
        PeerName peer = source;
        while (!view.routes().unicastAll(peer).equals(Optional.of(peer))) {
            Optional<Hop> hop = hops.computeIfAbsent(peer, this::hopFrom);
            if (hop.isEmpty()) {
                return Optional.empty();
            }
            digest = ComparedGossiper.digest(digest, hop.get().digest());
            peer = hop.get().relay();
        }
        return Optional.of(new Path(peer, peer.equals(source), digest));
    }

    /** Each hop leads closer to this peer, so a path cannot loop. */
    private Optional<Hop> hopFrom(PeerName peer) {
        return view.routes()
                .at(peer)
                .unicastAll(view.self())
                .flatMap(view.topology()::peer)
                .map(relay -> new Hop(
                        relay.name(),
                        ComparedGossiper.digest(
                                relay.summary().uid().value(),
                                (address(peer, relay.name()) + address(relay.name(), peer)).hashCode())));
    }

    private String address(PeerName peer, PeerName remote) {
        return view.topology()
                .peer(peer)
                .flatMap(description -> description.connectionTo(remote))
                .map(ConnectionSummary::address)
                .orElse("");
    }
}
