package io.fastdp.controller.forwarding;

import io.fastdp.controller.forwarding.routing.RoutingTable;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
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

    /** The live routes without the broadcast hops that must wait for the end of the change. */
    private final RoutingTable loopFree;

    /** Computed by the first thread that needs it; if two do so at once, their results are equal. */
    private volatile @Nullable RoutingTable combined;

    EffectiveRoutes(RoutingTable live, HeldPeers held) {
        this(live, held, Optional.empty());
    }

    private EffectiveRoutes(RoutingTable live, HeldPeers held, Optional<TopologyChange> change) {
        this.live = live;
        this.held = held;
        this.change = change;
        this.loopFree = change.map(it -> it.withoutReversedHops(live)).orElse(live);
    }

    RoutingTable live() {
        return live;
    }

    HeldPeers held() {
        return held;
    }

    /** The mesh and the held peers combined. */
    RoutingTable routingTable() {
        RoutingTable known = combined;
        if (known == null) {
            known = held.over(loopFree);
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
     * @param changing whether the view has a connection that only one end reports
     */
    EffectiveRoutes withLive(RoutingTable next, boolean changing, Duration now) {
        Optional<TopologyChange> current = changing
                ? changeAt(now)
                        .or(() -> Optional.of(new TopologyChange(routingTable(), now.plus(TopologyChange.TIMEOUT))))
                : Optional.empty();
        return next.equals(live) && current.equals(change) ? this : new EffectiveRoutes(next, held, current);
    }

    /** Ends a change of the topology that has timed out. */
    EffectiveRoutes expire(Duration now) {
        return changeAt(now).equals(change) ? this : new EffectiveRoutes(live, held);
    }

    /** When the routes may change without another event. */
    Optional<Duration> nextChange(Duration now) {
        return Stream.concat(change.map(TopologyChange::expiry).stream(), held.nextChange(now).stream())
                .min(Duration::compareTo);
    }

    /** Replaces the held peers. */
    EffectiveRoutes withHeld(HeldPeers next) {
        return next.equals(held) ? this : new EffectiveRoutes(live, next, change);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof EffectiveRoutes that
                        && live.equals(that.live)
                        && loopFree.equals(that.loopFree)
                        && held.equals(that.held));
    }

    @Override
    public int hashCode() {
        return Objects.hash(live, loopFree, held);
    }

    @Override
    public String toString() {
        return "live " + live + ", held " + held;
    }
}
