package io.fastdp.controller.forwarding;

import static java.util.stream.Collectors.toMap;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.learning.LearnedMacs;
import io.fastdp.controller.forwarding.learning.LearnedState;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.VportNumber;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Updates the forwarding state when a MAC address appears on this node or disappears from it. Each change is announced
 * to the other peers. If containers are attached directly to the openvswitch datapath, this class also tracks the vport
 * of each address. Pure.
 */
final class LocalEndpointHandler {
    /** The share of one container in the table of stations. */
    static final int MAX_PER_VPORT = 1024;

    private LocalEndpointHandler() {}

    /** Replaces the local endpoints: announces them to other peers, and removes them from learnt addresses. */
    static Transition changed(ForwardingState state, EndpointTable next) {
        if (next.local().equals(state.endpoints().local())) {
            return Transition.to(
                    next.yielded().equals(state.endpoints().yielded()) ? state : state.withEndpoints(next));
        }
        LearnedState learning = state.learning();
        return Transition.to(
                state.withEndpoints(next)
                        .withLearning(learning.withMacs(
                                        learning.macs().without(next.local().keySet()))
                                .withStations(learning.stations().only(next.local()::containsKey, vport -> true))),
                new Effect.Announce(next.local()));
    }

    /** Addresses were seen behind these vports. */
    static Transition seen(ForwardingState state, Map<MacAddress, VportNumber> places, Duration now) {
        LearnedMacs<VportNumber> known = state.learning().stations();
        Map<MacAddress, VportNumber> usable = places.entrySet().stream()
                .filter(place -> known.hasRoom(place.getKey(), place.getValue(), MAX_PER_VPORT))
                .filter(place -> !place.getKey().isGroup() && !place.getKey().isZero())
                .collect(toMap(Map.Entry::getKey, Map.Entry::getValue));
        LearnedMacs<VportNumber> stations = known.learn(usable, now);
        Set<MacAddress> kept =
                Sets.intersection(usable.keySet(), stations.byMac().keySet());
        Transition step = changed(state, state.endpoints().seen(kept));
        return new Transition(with(step.next(), stations), step.effects());
    }

    /** Keeps these stations only; the others have expired, or lost their vport. */
    static Transition left(ForwardingState state, LearnedMacs<VportNumber> stations) {
        Set<MacAddress> before = state.learning().stations().byMac().keySet();
        EndpointTable endpoints = state.endpoints();
        for (MacAddress gone : Sets.difference(before, stations.byMac().keySet())) {
            endpoints = endpoints.unseen(gone);
        }
        return changed(with(state, stations), endpoints);
    }

    /** Replaces addresses by the bridge's list, or where the datapath is the bridge, by the learnt ones. */
    static Transition listed(ForwardingState state, AgentEvent.LocalsListed event, Duration now) {
        Set<MacAddress> all =
                Sets.union(event.macs(), state.learning().stations().byMac().keySet());
        Transition step = changed(state, state.endpoints().listed(all, event.bridge(), event.addresses()));
        return state.ports().isDirect()
                ? seen(step.next(), Map.of(event.bridge(), VportNumber.LOCAL), now)
                        .after(step.effects())
                : step;
    }

    /** Replaces the vports of containers, and adds the addresses known to be behind them. */
    static Transition listed(ForwardingState state, AgentEvent.VportsListed event, Duration now) {
        if (!state.ports().isDirect()) {
            return Transition.to(state);
        }
        ForwardingState next = state.withPorts(state.ports().withAccess(new ContainerPorts.Direct(event.vports())));
        Transition left = left(next, next.learning().stations().only(mac -> true, event.vports()::contains));
        // An address that another peer claims stays there until a frame shows it here.
        Map<MacAddress, VportNumber> here =
                Maps.filterKeys(event.stations(), mac -> !state.endpoints().hasLeft(mac));
        return seen(left.next(), here, now).after(left.effects());
    }

    private static ForwardingState with(ForwardingState state, LearnedMacs<VportNumber> stations) {
        return state.withLearning(state.learning().withStations(stations));
    }
}
