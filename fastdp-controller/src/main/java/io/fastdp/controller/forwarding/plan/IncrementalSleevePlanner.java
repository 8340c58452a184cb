package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.ActionBuilder;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.PersistentMap;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.sleeve.forwarder.SleevePlan;
import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes how sleeve's table changes with each new forwarding state, at the cost of the changed endpoints alone. {@link
 * SleevePlanner} computes the same table from scratch. Confined to one thread.
 */
public final class IncrementalSleevePlanner {
    private @Nullable ForwardingState last;
    private @Nullable ActionBuilder builder;
    private ImmutableSet<PeerName> draining = ImmutableSet.of();
    private Map<PeerName, Hop> hops = Map.of();

    /** Sleeve's table, as {@code SleeveForwarder} changes it. */
    public interface Table {
        void replace(SleevePlan plan);

        /** Replaces all but the endpoints, if there is a plan, and changes some endpoints. */
        void change(Optional<SleevePlan> paths, Map<MacAddress, Optional<Hop>> endpoints);
    }

    /** Brings the table from the previous state to this one. */
    public void update(ForwardingState state, Table table) {
        ForwardingState before = last;
        // Remains null if planning fails, which forces a full plan next time.
        last = null;
        if (before == null) {
            builder = new ActionBuilder(state);
            hops = SleevePlanner.hops(state, builder, draining);
            table.replace(SleevePlanner.plan(state, draining));
        } else {
            amend(before, state, table);
        }
        last = state;
    }

    private void amend(ForwardingState before, ForwardingState state, Table table) {
        Set<PeerName> rerouted = new HashSet<>();
        Set<MacAddress> changed = new HashSet<>();
        Optional<SleevePlan> paths = Optional.empty();
        if (!state.hasPathsOf(before)) {
            Map<PeerName, Hop> earlier = hops;
            draining = SleevePlanner.draining(draining, before, state);
            builder = Objects.requireNonNull(builder).advanceTo(state);
            hops = SleevePlanner.hops(state, builder, draining);
            PersistentMap.addChanged(earlier, hops, rerouted);
            changed.addAll(before.learning().macs().byMac().keySet());
            changed.addAll(state.learning().macs().byMac().keySet());
            paths = Optional.of(SleevePlanner.plan(state, builder, ImmutableMap.of()));
        }
        changed.addAll(state.endpoints().changedSince(before.endpoints(), rerouted));
        ImmutableMap.Builder<MacAddress, Optional<Hop>> endpoints = ImmutableMap.builder();
        for (MacAddress mac : changed) {
            Optional<Hop> announced = state.endpoints().remote().peerOf(mac).map(hops::get);
            endpoints.put(
                    mac,
                    announced.or(() -> state.learning().macs().locationOf(mac).map(hops::get)));
        }
        table.change(paths, endpoints.buildOrThrow());
    }
}
