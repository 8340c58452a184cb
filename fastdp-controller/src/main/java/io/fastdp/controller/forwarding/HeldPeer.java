package io.fastdp.controller.forwarding;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.controller.forwarding.routing.RoutingTable.Relay;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;

/**
 * A peer that stays in the routing table although its agent is down, because its kernel is expected to keep forwarding.
 * This lets agents restart and upgrade without packet loss. Immutable.
 *
 * @param entry its last entry in the routing table
 * @param inOwnBroadcast whether this node sent the broadcasts of its own containers to the peer
 * @param broadcastSources the peers whose broadcasts we relayed to it
 * @param relays the unicast routes that this node relays and that involve the peer as source, destination, previous hop
 *     or next hop
 * @param preferUntil until this time its old path is preferred, even if the mesh knows another path to it
 * @param forgetAt when it is removed from the routing table at the latest
 */
public record HeldPeer(
        PeerEntry entry,
        boolean inOwnBroadcast,
        ImmutableSet<PeerName> broadcastSources,
        ImmutableList<Relay> relays,
        Duration preferUntil,
        Duration forgetAt) {

    /** When the peer is released if nothing changes; this is earlier if the mesh knows another path to it. */
    public Duration releaseAt(RoutingTable live) {
        boolean known = live.peer(entry.name()).isPresent();
        return known && preferUntil.compareTo(forgetAt) < 0 ? preferUntil : forgetAt;
    }

    /**
     * The entry to forward by. Once the mesh has lost this peer's relay and reaches the peer on another path, the other
     * nodes flood its broadcasts along the new tree. The old tree may point the opposite way, which would make a loop.
     */
    PeerEntry entryOver(RoutingTable live) {
        return live.peer(entry.name())
                .filter(known -> live.peer(entry.nextHop()).isEmpty())
                .map(entry::withBroadcastsOf)
                .orElse(entry);
    }

    static HeldPeer of(Context context, PeerEntry entry, Duration preferUntil, Duration forgetAt) {
        PeerName name = entry.name();
        Trees trees = context.settled.routes.peers().containsKey(name) ? context.settled : context.current;
        return new HeldPeer(
                trees.routes.peer(name).map(entry::withBroadcastsOf).orElse(entry),
                entry.isNeighbour() && trees.routes.ownBroadcastTo().contains(name),
                entry.isNeighbour() ? ImmutableSet.copyOf(trees.sources.get(name)) : ImmutableSet.of(),
                ImmutableList.copyOf(context.relays.get(name)),
                preferUntil,
                forgetAt);
    }

    /** The broadcast trees of a routing table, with the peers whose broadcasts each neighbour gets from this node. */
    private static final class Trees {
        private final RoutingTable routes;
        private final ListMultimap<PeerName, PeerName> sources = ArrayListMultimap.create();

        Trees(RoutingTable routes) {
            this.routes = routes;
            routes.peers().values().forEach(peer -> peer.broadcastTo().forEach(next -> sources.put(next, peer.name())));
        }
    }

    /** Broadcasts and relays, indexed by peer: a relay between a hundred peers has ten thousand pairs. */
    static final class Context {
        private final Trees current;
        private final Trees settled;
        private final ListMultimap<PeerName, Relay> relays = ArrayListMultimap.create();

        /** @param settled gives the broadcast trees for the peers that it has */
        Context(RoutingTable current, RoutingTable settled) {
            this.current = new Trees(current);
            this.settled = new Trees(settled);
            current.relays().forEach(relay -> relay.peers().forEach(peer -> relays.put(peer, relay)));
        }
    }
}
