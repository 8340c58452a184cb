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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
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
        return state.links().mayUseSleeve() ? full(state, draining) : SleevePlan.empty(state.self());
    }

    /**
     * How the plan's endpoints differ from those of an earlier state, at the cost of the changed ones alone.
     *
     * @return absent if the states differ in more than remote endpoints, so that a whole plan is needed
     */
    public static Optional<Map<MacAddress, Optional<Hop>>> amendments(ForwardingState before, ForwardingState state) {
        if (!state.hasPathsOf(before)) {
            return Optional.empty();
        }
        ActionBuilder builder = new ActionBuilder(state);
        Map<MacAddress, Optional<Hop>> changed = new HashMap<>();
        for (MacAddress mac : state.endpoints().changedSince(before.endpoints(), Set.of())) {
            changed.put(
                    mac,
                    Optional.ofNullable(state.endpoints().remote().get(mac))
                            .flatMap(endpoint -> hop(endpoint.peer(), builder))
                            .or(() -> state.learning().macs().locationOf(mac).flatMap(peer -> hop(peer, builder))));
        }
        return Optional.of(changed);
    }

    private static Optional<Hop> hop(PeerName peer, ActionBuilder builder) {
        OptionalLong connection =
                builder.routingTable().peer(peer).isPresent() ? connection(peer, builder) : OptionalLong.empty();
        return connection.isPresent() ? Optional.of(new Hop(peer, connection.getAsLong())) : Optional.empty();
    }

    private static SleevePlan full(ForwardingState state, Set<PeerName> draining) {
        ActionBuilder builder = new ActionBuilder(state);
        RoutingTable routes = builder.routingTable();
        return new SleevePlan(
                state.self(),
                state.endpoints().local().keySet(),
                endpoints(state, builder, draining),
                builder.sleeveHops(routes.ownBroadcastTo()),
                ImmutableMap.copyOf(Maps.transformValues(routes.peers(), peer -> reach(peer, builder))),
                state.ports().hasDatapath() ? shortIds(state.self(), routes) : ImmutableMap.of());
    }

    private static ImmutableMap<ShortId, PeerName> shortIds(PeerName self, RoutingTable routes) {
        ImmutableMap.Builder<ShortId, PeerName> names = ImmutableMap.builder();
        routes.peers().values().forEach(peer -> names.put(peer.shortId(), peer.name()));
        return names.put(routes.self(), self).buildKeepingLast();
    }

    private static Reach reach(RoutingTable.PeerEntry peer, ActionBuilder builder) {
        ImmutableList<Hop> copies = builder.sleeveHops(peer.broadcastTo());
        boolean kernel = peer.broadcastTo().stream()
                .anyMatch(
                        next -> builder.nextHop(next).flatMap(NextHop::inKernel).isPresent());
        return new Reach(connection(peer.name(), builder), copies, kernel);
    }

    private static OptionalLong connection(PeerName peer, ActionBuilder builder) {
        return builder.nextHopTowards(peer).orElse(null) instanceof NextHop.OverSleeve sleeve
                ? OptionalLong.of(sleeve.connection())
                : OptionalLong.empty();
    }

    private static ImmutableMap<MacAddress, Hop> endpoints(
            ForwardingState state, ActionBuilder builder, Set<PeerName> draining) {
        Map<PeerName, Hop> behind = new LinkedHashMap<>();
        builder.routingTable().peers().forEach((peer, entry) -> {
            if (draining.contains(entry.nextHop())) {
                state.links()
                        .first(entry.nextHop(), it -> it.sleeve().established())
                        .ifPresent(it -> behind.put(peer, new Hop(peer, it.connection())));
            }
            hop(peer, builder).ifPresent(hop -> behind.put(peer, hop));
        });
        if (behind.isEmpty()) {
            return ImmutableMap.of();
        }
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
