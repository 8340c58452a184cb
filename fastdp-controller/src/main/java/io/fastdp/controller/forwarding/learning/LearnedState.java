package io.fastdp.controller.forwarding.learning;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.odp.VportNumber;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Everything that the agent has learned from frames that missed the flow table: MAC locations, unexpected paths,
 * reactive flows and temporary drops. Part of the forwarding state. Immutable.
 *
 * @param macs the peer of each MAC address, for peers that do not announce their addresses
 * @param stations the vport of each local container's MAC address, if each container has a vport of its own
 * @param detours previous hops of frames that arrived over a different path than the routing table predicts, each
 *     with the time at which it expires
 * @param reactiveFlows the flows that were installed in response to a miss
 * @param unknownSenders the limits on VXLAN frames from hosts that are not directly connected peers
 * @param unknown the limits on frames to unknown MAC addresses
 */
public record LearnedState(
        LearnedMacs<PeerName> macs,
        LearnedMacs<VportNumber> stations,
        ImmutableMap<Detour, Duration> detours,
        ReactiveFlows reactiveFlows,
        UnknownSenderLimiter unknownSenders,
        UnknownUnicastLimiter unknown) {

    /** Frames from {@code source} for this node have arrived through {@code from}. */
    public record Detour(PeerName source, PeerName from) {}

    /** The initial, empty state. */
    public static final LearnedState NOTHING = new LearnedState(
            LearnedMacs.none(),
            LearnedMacs.none(),
            ImmutableMap.of(),
            ReactiveFlows.NONE,
            UnknownSenderLimiter.NONE,
            UnknownUnicastLimiter.NONE);

    /** The maximum number of detours with a flow. Frames of further ones are handled in user space. */
    private static final int DETOUR_LIMIT = 1024;

    /** Most detours last only while routes converge. One that is still in use is learnt again from its next frame. */
    private static final Duration DETOUR_LIFETIME = Duration.ofMinutes(1);

    public LearnedState withMacs(LearnedMacs<PeerName> next) {
        return next.equals(macs)
                ? this
                : new LearnedState(next, stations, detours, reactiveFlows, unknownSenders, unknown);
    }

    public LearnedState withStations(LearnedMacs<VportNumber> next) {
        return next.equals(stations)
                ? this
                : new LearnedState(macs, next, detours, reactiveFlows, unknownSenders, unknown);
    }

    public LearnedState withReactiveFlows(ReactiveFlows next) {
        return next.equals(reactiveFlows)
                ? this
                : new LearnedState(macs, stations, detours, next, unknownSenders, unknown);
    }

    public LearnedState withUnknownSenders(UnknownSenderLimiter next) {
        return next.equals(unknownSenders)
                ? this
                : new LearnedState(macs, stations, detours, reactiveFlows, next, unknown);
    }

    public LearnedState withUnknown(UnknownUnicastLimiter next) {
        return next.equals(unknown)
                ? this
                : new LearnedState(macs, stations, detours, reactiveFlows, unknownSenders, next);
    }

    public LearnedState withDetour(Detour detour, Duration now) {
        if (detours.containsKey(detour) || detours.size() >= DETOUR_LIMIT) {
            return this;
        }
        Map<Detour, Duration> all = new LinkedHashMap<>(detours);
        all.put(detour, now.plus(DETOUR_LIFETIME));
        return new LearnedState(macs, stations, ImmutableMap.copyOf(all), reactiveFlows, unknownSenders, unknown);
    }

    public LearnedState expireDetours(Duration now) {
        var left = ImmutableMap.copyOf(Maps.filterValues(detours, until -> now.compareTo(until) < 0));
        return new LearnedState(macs, stations, left, reactiveFlows, unknownSenders, unknown);
    }

    public LearnedState withoutDetours() {
        return detours.isEmpty()
                ? this
                : new LearnedState(macs, stations, ImmutableMap.of(), reactiveFlows, unknownSenders, unknown);
    }
}
