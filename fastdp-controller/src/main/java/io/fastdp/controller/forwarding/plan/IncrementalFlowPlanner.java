package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.PersistentMap;
import io.fastdp.controller.forwarding.plan.FlowPlan.Planned;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowMatch;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes the desired openvswitch flow table each time the node's forwarding state changes. It reuses the previous
 * result and recomputes only the flows whose inputs have changed; {@link FlowPlanner} computes the same table from
 * scratch. Confined to one thread.
 */
public final class IncrementalFlowPlanner {
    private @Nullable ForwardingState last;
    private ImmutableMap<FlowMatch, Planned> ofPaths = ImmutableMap.of();
    private Map<PeerName, Planned> towards = Map.of();
    private EndpointMatches endpoints = EndpointMatches.NONE;
    private PersistentMap<MacAddress, Planned> ofEndpoints = PersistentMap.empty();

    /** The flows for a state. */
    public FlowPlan next(ForwardingState state) {
        ForwardingState before = last;
        // Remains null if planning fails, which forces a full plan next time.
        last = null;
        if (before == null || !before.ports().access().equals(state.ports().access())) {
            endpoints = new EndpointMatches(state.ports().access());
            ofEndpoints = PersistentMap.empty();
            planPaths(state);
            planEndpoints(state, state.endpoints().remote().keySet());
        } else if (state.hasPathsOf(before)) {
            planEndpoints(state, state.endpoints().changedSince(before.endpoints(), Set.of()));
        } else {
            Set<MacAddress> changed = state.endpoints().changedSince(before.endpoints(), planPaths(state));
            // A local endpoint's flow, which wins, can come and go with its vport.
            changed.addAll(state.endpoints().local().keySet());
            planEndpoints(state, changed);
        }
        last = state;
        Map<FlowMatch, Planned> ofMisses = Maps.filterKeys(
                FlowPlanner.ofMisses(state),
                match -> !ofPaths.containsKey(match)
                        && endpoints.addressOf(match).map(ofEndpoints::get).isEmpty());
        return new FlowPlan(ofPaths, endpoints, ofEndpoints, ImmutableMap.copyOf(ofMisses));
    }

    /** Replans the path flows and returns the peers whose path has changed. */
    private Set<PeerName> planPaths(ForwardingState state) {
        Map<PeerName, Planned> earlier = towards;
        ofPaths = reusing(ofPaths, FlowPlanner.ofPaths(state));
        towards = FlowPlanner.towardsPeers(state);
        Set<PeerName> changed = new HashSet<>();
        PersistentMap.addChanged(earlier, towards, changed);
        return changed;
    }

    /** Keeps the objects of unchanged flows. The record of the installed flows holds them, so new ones would be copies. */
    private static ImmutableMap<FlowMatch, Planned> reusing(
            ImmutableMap<FlowMatch, Planned> before, ImmutableMap<FlowMatch, Planned> next) {
        Map<FlowMatch, Map.Entry<FlowMatch, Planned>> known = Maps.uniqueIndex(before.entrySet(), Map.Entry::getKey);
        ImmutableMap.Builder<FlowMatch, Planned> flows = ImmutableMap.builderWithExpectedSize(next.size());
        for (Map.Entry<FlowMatch, Planned> flow : next.entrySet()) {
            Map.Entry<FlowMatch, Planned> earlier = known.getOrDefault(flow.getKey(), flow);
            flows.put(earlier.getValue().equals(flow.getValue()) ? earlier : flow);
        }
        return flows.buildOrThrow();
    }

    private void planEndpoints(ForwardingState state, Set<MacAddress> macs) {
        ofEndpoints = ofEndpoints.with(
                macs,
                mac -> endpoints
                        .to(mac)
                        .filter(match -> !ofPaths.containsKey(match))
                        .flatMap(match -> state.endpoints().remote().peerOf(mac))
                        .map(towards::get));
    }
}
