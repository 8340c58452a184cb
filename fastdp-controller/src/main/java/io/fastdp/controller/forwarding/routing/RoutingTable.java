package io.fastdp.controller.forwarding.routing;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.util.Optional;

/**
 * The overlay routing table of this node. For every reachable peer it gives the next hop, the neighbours from which
 * that peer's frames arrive, and the neighbours to which its broadcasts are relayed. It is computed only from
 * connections that both ends report as established. Immutable.
 *
 * @param self this node's short id, the 12 bits that stand for a peer in a VXLAN tunnel id
 * @param ownBroadcastTo neighbours that receive broadcasts of local containers
 * @param peers every other reachable peer
 * @param relays pairs of other peers whose unicast frames pass through this node
 * @param owners the entries of {@code peers}, indexed by short id, since each received heartbeat needs that lookup
 */
public record RoutingTable(
        ShortId self,
        ImmutableSet<PeerName> ownBroadcastTo,
        ImmutableMap<PeerName, PeerEntry> peers,
        ImmutableList<Relay> relays,
        ImmutableMap<ShortId, PeerEntry> owners) {
    /** A table in which the first of several peers with the same short id owns it. */
    public RoutingTable(
            ShortId self,
            ImmutableSet<PeerName> ownBroadcastTo,
            ImmutableMap<PeerName, PeerEntry> peers,
            ImmutableList<Relay> relays) {
        this(
                self,
                ownBroadcastTo,
                peers,
                relays,
                peers.values().stream()
                        .collect(ImmutableMap.toImmutableMap(
                                PeerEntry::shortId, peer -> peer, (first, later) -> first)));
    }

    /**
     * One reachable peer.
     *
     * @param name its name
     * @param shortId its short id
     * @param nextHop the neighbour to which frames for it are sent
     * @param unicastFrom the neighbour from which its unicast frames for this node arrive
     * @param broadcastFrom the neighbour from which its broadcasts arrive; empty if none do
     * @param broadcastTo the neighbours to which we relay its broadcasts
     */
    public record PeerEntry(
            PeerName name,
            ShortId shortId,
            PeerName nextHop,
            PeerName unicastFrom,
            Optional<PeerName> broadcastFrom,
            ImmutableSet<PeerName> broadcastTo) {

        /** Whether frames go to it without a relay. */
        public boolean isNeighbour() {
            return nextHop.equals(name);
        }

        /** The same entry with other next hops for the peer's broadcasts. */
        public PeerEntry withBroadcastTo(ImmutableSet<PeerName> next) {
            return new PeerEntry(name, shortId, nextHop, unicastFrom, broadcastFrom, next);
        }

        /** The same unicast route with the broadcast tree of another entry. */
        public PeerEntry withBroadcastsOf(PeerEntry other) {
            return new PeerEntry(name, shortId, nextHop, unicastFrom, other.broadcastFrom, other.broadcastTo);
        }
    }

    /**
     * A pair of peers whose frames, in one direction, this node relays.
     *
     * @param source the peer where the frames enter the overlay
     * @param destination the peer where they leave it
     * @param from the neighbour that sends them to us
     * @param to the neighbour to which we send them
     */
    public record Relay(PeerName source, PeerName destination, PeerName from, PeerName to) {
        /** All peers involved. */
        public ImmutableSet<PeerName> peers() {
            return ImmutableSet.of(source, destination, from, to);
        }
    }

    /** A mesh without other peers. */
    public static RoutingTable alone(ShortId self) {
        return new RoutingTable(self, ImmutableSet.of(), ImmutableMap.of(), ImmutableList.of());
    }

    /** The same mesh with another short id of ours. */
    public RoutingTable withSelf(ShortId next) {
        return next.equals(self) ? this : new RoutingTable(next, ownBroadcastTo, peers, relays);
    }

    /** The entry of a peer, if it is reachable. */
    public Optional<PeerEntry> peer(PeerName name) {
        return Optional.ofNullable(peers.get(name));
    }

    /** The other peer that owns a short id; this node is not considered. */
    public Optional<PeerEntry> owner(ShortId shortId) {
        return Optional.ofNullable(owners.get(shortId));
    }
}
