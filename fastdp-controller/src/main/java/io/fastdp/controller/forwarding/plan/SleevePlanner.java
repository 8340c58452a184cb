package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.fastdp.controller.forwarding.ActionBuilder;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NextHop;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.sleeve.forwarder.SleevePlan;
import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import io.fastdp.sleeve.forwarder.SleevePlan.Reach;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the forwarding table of sleeve, the user-space fallback overlay, from the node's forwarding state. {@link
 * FlowPlanner} does the same for the kernel. Both get their next hops from {@link ActionBuilder}, so each frame is
 * forwarded either by sleeve or by the kernel, never by both. Pure.
 */
public final class SleevePlanner {
    /** Limits the endpoints that sleeve keeps, because most connections of a large cluster begin on sleeve. */
    private static final int MAX_DRAINING = 16;

    private SleevePlanner() {}

    /**
     * The neighbours whose frames have most recently moved from sleeve to the kernel, the latest first. The kernel is
     * programmed on another thread and passes their frames to sleeve until then, so sleeve keeps their endpoints.
     *
     * @param earlier the result for {@code before}
     */
    public static ImmutableSet<PeerName> draining(
            ImmutableSet<PeerName> earlier, ForwardingState before, ForwardingState state) {
        Stream<PeerName> moved = state.links().changedSince(before.links()).stream()
                .map(connection -> connection.link().peer())
                .filter(peer -> usesSleeve(before, peer) && !usesSleeve(state, peer));
        return Stream.concat(moved, earlier.stream())
                .distinct()
                .limit(MAX_DRAINING)
                .collect(ImmutableSet.toImmutableSet());
    }

    private static boolean usesSleeve(ForwardingState state, PeerName neighbour) {
        return state.links().nextHop(neighbour).orElse(null) instanceof NextHop.OverSleeve;
    }

    /** The plan for a state; empty if no connection may use sleeve. */
    public static SleevePlan plan(ForwardingState state) {
        return plan(state, Set.of());
    }

    /** The same with the endpoints behind the {@link #draining} neighbours. */
    public static SleevePlan plan(ForwardingState state, Set<PeerName> draining) {
        ActionBuilder builder = new ActionBuilder(state);
        return plan(state, builder, endpoints(state, hops(state, builder, draining)));
    }

    static SleevePlan plan(ForwardingState state, ActionBuilder builder, ImmutableMap<MacAddress, Hop> endpoints) {
        if (!state.links().mayUseSleeve()) {
            return SleevePlan.empty(state.self());
        }
        RoutingTable routes = builder.routingTable();
        ImmutableMap.Builder<PeerName, Reach> peers =
                ImmutableMap.builderWithExpectedSize(routes.peers().size());
        routes.peers().forEach((name, peer) -> peers.put(name, reach(peer, builder)));
        return new SleevePlan(
                state.self(),
                state.endpoints().local().keySet(),
                endpoints,
                builder.sleeveHops(routes.ownBroadcastTo()),
                peers.buildOrThrow(),
                state.ports().hasDatapath() ? shortIds(state.self(), routes) : ImmutableMap.of());
    }

    private static ImmutableMap<ShortId, PeerName> shortIds(PeerName self, RoutingTable routes) {
        ImmutableMap.Builder<ShortId, PeerName> names = ImmutableMap.builder();
        routes.peers().values().forEach(peer -> names.put(peer.shortId(), peer.name()));
        return names.put(routes.self(), self).buildKeepingLast();
    }

    private static Reach reach(RoutingTable.PeerEntry peer, ActionBuilder builder) {
        ImmutableList<Hop> copies = builder.sleeveHops(peer.broadcastTo());
        boolean kernel = copies.size() < peer.broadcastTo().size()
                && peer.broadcastTo().stream()
                        .anyMatch(next ->
                                builder.nextHop(next).flatMap(NextHop::inKernel).isPresent());
        return new Reach(connection(peer, builder), copies, kernel);
    }

    private static OptionalLong connection(RoutingTable.PeerEntry peer, ActionBuilder builder) {
        return builder.nextHop(peer.nextHop()).orElse(null) instanceof NextHop.OverSleeve sleeve
                ? OptionalLong.of(sleeve.connection())
                : OptionalLong.empty();
    }

    /** The hop to each peer whose endpoints sleeve has. */
    static Map<PeerName, Hop> hops(ForwardingState state, ActionBuilder builder, Set<PeerName> draining) {
        if (!state.links().mayUseSleeve()) {
            return Map.of();
        }
        Map<PeerName, Hop> behind = Maps.newLinkedHashMapWithExpectedSize(
                builder.routingTable().peers().size());
        builder.routingTable().peers().forEach((peer, entry) -> {
            OptionalLong connection = connection(entry, builder);
            if (connection.isPresent()) {
                behind.put(peer, new Hop(peer, connection.getAsLong()));
            } else if (draining.contains(entry.nextHop())) {
                state.links()
                        .first(entry.nextHop(), it -> it.sleeve().established())
                        .ifPresent(it -> behind.put(peer, new Hop(peer, it.connection())));
            }
        });
        return Collections.unmodifiableMap(behind);
    }

    private static ImmutableMap<MacAddress, Hop> endpoints(ForwardingState state, Map<PeerName, Hop> behind) {
        Map<MacAddress, Hop> endpoints = new LinkedHashMap<>();
        state.learning().macs().byMac().forEach((mac, entry) -> add(mac, behind.get(entry.location()), endpoints));
        behind.forEach((peer, hop) -> state.endpoints().remoteAt(peer).forEach(mac -> endpoints.put(mac, hop)));
        return ImmutableMap.copyOf(endpoints);
    }

    private static void add(MacAddress mac, @Nullable Hop hop, Map<MacAddress, Hop> to) {
        if (hop != null) {
            to.put(mac, hop);
        }
    }
}
