package io.fastdp.controller.forwarding;

import com.google.common.collect.Streams;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTableBuilder;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The routes that forwarding uses: the mesh's current routing table plus the {@link HeldPeers}, which the mesh has lost
 * but which stay routable for a grace period. The combined table is computed on first use and cached, since every frame
 * that misses the flow table needs it, while many short-lived states never do. Effectively immutable; thread-safe.
 */
final class EffectiveRoutes {
    private final RoutingTable live;
    private final HeldPeers held;
    private final Optional<TopologyChange> change;
    private final SuspectPeers suspects;
    private final DrainingRelays draining;

    /** The live routes without the broadcast hops that must wait for the end of the change. */
    private final RoutingTable loopFree;

    /** Computed by the first thread that needs it; if two do so at once, their results are equal. */
    private volatile @Nullable RoutingTable combined;

    EffectiveRoutes(RoutingTable live, HeldPeers held) {
        this(live, held, Optional.empty(), SuspectPeers.NONE, DrainingRelays.NONE);
    }

    private EffectiveRoutes(
            RoutingTable live,
            HeldPeers held,
            Optional<TopologyChange> change,
            SuspectPeers suspects,
            DrainingRelays draining) {
        this.live = live;
        this.held = held;
        this.change = change;
        this.suspects = suspects;
        this.draining = draining;
        this.loopFree = change.map(it -> it.withoutReversedHops(live)).orElse(live);
    }

    RoutingTable live() {
        return live;
    }

    HeldPeers held() {
        return held;
    }

    /** See {@link SuspectPeers}. */
    boolean isSuspect(PeerName peer) {
        return suspects.names().contains(peer);
    }

    /** Whether the mesh reaches a peer that is not suspect. */
    boolean isConfirmed(PeerName peer) {
        return live.peers().containsKey(peer) && !isSuspect(peer);
    }

    /** Whether some connection leads to a peer, even if it is not established. */
    boolean isInTopology(PeerName peer) {
        return suspects.view().flatMap(view -> view.topology().peer(peer)).isPresent();
    }

    DrainingRelays draining() {
        return draining;
    }

    /** The mesh and the held peers combined. */
    RoutingTable routingTable() {
        RoutingTable known = combined;
        if (known == null) {
            known = held.without(peer -> peer.isBypassed(this)).over(loopFree, this::isConfirmed);
            combined = known;
        }
        return known;
    }

    /**
     * The routes whose broadcast trees a held peer keeps. A dead agent's connections leave the topology one by one, and
     * each node loses the peer at another of these steps. If nodes kept the trees of different steps, broadcasts could
     * loop between them. So all keep the trees from before the first step, which the dead agent's kernel still uses.
     */
    RoutingTable settled(Duration now) {
        return changeAt(now).map(TopologyChange::before).orElseGet(this::routingTable);
    }

    private Optional<TopologyChange> changeAt(Duration now) {
        return change.filter(it -> now.compareTo(it.expiry()) < 0);
    }

    /**
     * Replaces the mesh's view.
     *
     * @param disconnected the neighbours whose paths are kept
     */
    EffectiveRoutes withLive(MeshView view, Set<PeerName> disconnected, Duration now) {
        RoutingTable next = RoutingTableBuilder.of(view, live.self());
        SuspectPeers found = suspects.updatedFor(view, disconnected);
        Optional<TopologyChange> current = view.routes().hasOneSidedConnection()
                ? changeAt(now)
                        .or(() -> Optional.of(new TopologyChange(routingTable(), now.plus(TopologyChange.TIMEOUT))))
                : Optional.empty();
        return next.equals(live) && current.equals(change) && found.names().equals(suspects.names())
                ? withSameTable(found, draining)
                : new EffectiveRoutes(next, held, current, found, draining);
    }

    /** Updates the draining relays, given the routes from before an event. */
    EffectiveRoutes drainingFrom(EffectiveRoutes before, Duration now) {
        DrainingRelays next = draining.after(before.routingTable(), routingTable(), held, now);
        return next.equals(draining) ? this : withSameTable(suspects, next);
    }

    private EffectiveRoutes withSameTable(SuspectPeers nextSuspects, DrainingRelays nextDraining) {
        EffectiveRoutes next = new EffectiveRoutes(live, held, change, nextSuspects, nextDraining);
        next.combined = combined;
        return next;
    }

    /** Ends a change of the topology that has timed out. */
    EffectiveRoutes expire(Duration now) {
        return changeAt(now).equals(change)
                ? this
                : new EffectiveRoutes(live, held, Optional.empty(), suspects, draining);
    }

    /** When the routes may change without another event. */
    Optional<Duration> nextChange(Duration now) {
        return Streams.concat(
                        change.map(TopologyChange::expiry).stream(),
                        held.nextChange(now).stream(),
                        draining.until().values().stream().filter(at -> at.compareTo(now) > 0))
                .min(Duration::compareTo);
    }

    /** Replaces the held peers. */
    EffectiveRoutes withHeld(HeldPeers next) {
        return next.equals(held) ? this : new EffectiveRoutes(live, next, change, suspects, draining);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof EffectiveRoutes that
                        && live.equals(that.live)
                        && loopFree.equals(that.loopFree)
                        && held.equals(that.held)
                        && draining.equals(that.draining)
                        && suspects.names().equals(that.suspects.names()));
    }

    @Override
    public int hashCode() {
        return Objects.hash(live, loopFree, held, draining, suspects.names());
    }

    @Override
    public String toString() {
        return "live " + live + ", held " + held;
    }
}
