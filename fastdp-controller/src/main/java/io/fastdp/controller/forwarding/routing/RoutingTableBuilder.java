package io.fastdp.controller.forwarding.routing;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.controller.forwarding.routing.RoutingTable.Relay;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.Routes;
import io.fastdp.mesh.topology.ShortIdTable;
import io.fastdp.mesh.topology.Topology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the {@link RoutingTable} from the mesh's topology.
 *
 * <p>The table also names the neighbour through which each peer's frames arrive, so that flows for them can be
 * installed before the first frame. For a directly connected peer, that is the peer itself. For any other peer it
 * depends on that peer's routes. All peers run the same algorithm on the same topology, so this class can compute those
 * routes too. Pure.
 */
public final class RoutingTableBuilder {
    private final PeerName self;
    private final Topology topology;
    private final Routes routes;
    private final ShortIdTable shortIds;
    private final List<PeerName> neighbours;
    private final Map<PeerName, Routes> routesOfOthers = new HashMap<>();

    private RoutingTableBuilder(MeshView view) {
        this.self = view.self();
        this.topology = view.topology();
        this.routes = view.routes();
        this.shortIds = view.shortIds();
        this.neighbours = routes.broadcast(self);
    }

    /** The routing table for a view of the mesh; {@code fallback} is used while the topology has no short id for this node. */
    public static RoutingTable of(MeshView view, ShortId fallback) {
        return new RoutingTableBuilder(view).build(fallback);
    }

    private RoutingTable build(ShortId fallback) {
        ShortId ours = shortId(self).orElse(fallback);
        Map<PeerName, PeerName> nextHops = routes.unicastTable();
        ImmutableMap.Builder<PeerName, PeerEntry> peers = ImmutableMap.builder();
        nextHops.forEach((peer, nextHop) -> {
            if (!peer.equals(self)) {
                shortId(peer)
                        .filter(id -> !id.equals(ours) && owns(peer, id))
                        .ifPresent(id -> peers.put(peer, entry(peer, id, nextHop)));
            }
        });
        ImmutableMap<PeerName, PeerEntry> entries = peers.buildOrThrow();
        return new RoutingTable(ours, ImmutableSet.copyOf(neighbours), entries, relays(entries.keySet()));
    }

    private PeerEntry entry(PeerName peer, ShortId shortId, PeerName nextHop) {
        boolean direct = nextHop.equals(peer);
        return new PeerEntry(
                peer,
                shortId,
                nextHop,
                direct ? peer : previousHop(peer, self).orElse(nextHop),
                direct ? Optional.of(peer) : broadcastFrom(peer),
                ImmutableSet.copyOf(routes.broadcast(peer)));
    }

    private Optional<PeerName> broadcastFrom(PeerName source) {
        return neighbours.stream()
                .filter(neighbour -> routesOf(neighbour).broadcast(source).contains(self))
                .findFirst();
    }

    private ImmutableList<Relay> relays(Set<PeerName> peers) {
        ImmutableList.Builder<Relay> relays = ImmutableList.builder();
        if (neighbours.size() < 2) {
            return relays.build();
        }
        for (PeerName source : peers) {
            for (PeerName destination : routes.reachedButNotAdjacentTo(source)) {
                if (peers.contains(destination)) {
                    previousHop(source, destination)
                            .ifPresent(from -> routes.unicast(destination)
                                    .ifPresent(to -> relays.add(new Relay(source, destination, from, to))));
                }
            }
        }
        return relays.build();
    }

    /**
     * The peer from which this node receives frames on their path from {@code source} to {@code destination}; empty
     * if it is not on that path.
     */
    private Optional<PeerName> previousHop(PeerName source, PeerName destination) {
        PeerName at = source;
        for (int steps = 0; steps < topology.peers().size(); steps++) {
            Optional<PeerName> next = routesOf(at).unicast(destination);
            if (next.isEmpty()) {
                return Optional.empty();
            }
            if (next.get().equals(self)) {
                return Optional.of(at);
            }
            if (next.get().equals(destination)) {
                return Optional.empty();
            }
            at = next.get();
        }
        return Optional.empty();
    }

    private Routes routesOf(PeerName peer) {
        return peer.equals(self) ? routes : routesOfOthers.computeIfAbsent(peer, routes::at);
    }

    /** If several peers have one short id, frames go to its owner; the others will draw another one. */
    private boolean owns(PeerName peer, ShortId shortId) {
        return shortIds.owner(shortId).filter(peer::equals).isPresent();
    }

    private Optional<ShortId> shortId(PeerName peer) {
        return topology.peer(peer).map(PeerDescription::summary).flatMap(summary -> summary.shortId());
    }
}
