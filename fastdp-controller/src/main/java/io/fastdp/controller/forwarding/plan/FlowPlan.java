package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.forwarding.ActionChunks;
import io.fastdp.controller.forwarding.PersistentMap;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowMatch;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The flows that the openvswitch datapath should have. No two of their matches overlap, because the datapath has no
 * priorities. Immutable; two plans are equal if they contain the same flows.
 *
 * <p>A plan has three parts: flows for peers and local containers, flows to the MAC addresses that other peers
 * announce, and flows learned from misses. Successive plans share what has not changed, so one more remote address
 * costs the work of only one flow.
 */
public final class FlowPlan {
    /** No flows. */
    public static final FlowPlan EMPTY = new FlowPlan(ImmutableMap.of());

    private final ImmutableMap<FlowMatch, Planned> ofPaths;
    private final EndpointMatches endpoints;
    private final PersistentMap<MacAddress, Planned> ofEndpoints;
    private final ImmutableMap<FlowMatch, Planned> ofMisses;

    /** A plan of these flows. */
    public FlowPlan(ImmutableMap<FlowMatch, Planned> flows) {
        this(flows, EndpointMatches.NONE, PersistentMap.empty(), ImmutableMap.of());
    }

    /**
     * A plan of parts that have no match in common.
     *
     * @param ofPaths flows for peers, paths and local containers
     * @param endpoints gives the matches for the keys of {@code ofEndpoints}
     * @param ofEndpoints flows to the endpoints that peers announce
     * @param ofMisses flows for what was learnt from missed frames
     */
    FlowPlan(
            ImmutableMap<FlowMatch, Planned> ofPaths,
            EndpointMatches endpoints,
            PersistentMap<MacAddress, Planned> ofEndpoints,
            ImmutableMap<FlowMatch, Planned> ofMisses) {
        this.ofPaths = ofPaths;
        this.endpoints = endpoints;
        this.ofEndpoints = ofEndpoints;
        this.ofMisses = ofMisses;
    }

    private FlowMatch matchOf(MacAddress endpoint) {
        return endpoints.to(endpoint).orElseThrow();
    }

    /** How many flows there are. */
    public int size() {
        return ofPaths.size() + ofEndpoints.size() + ofMisses.size();
    }

    /** The flow of a match, if one is planned. */
    public Optional<Planned> flow(FlowMatch match) {
        return Optional.ofNullable(ofPaths.get(match))
                .or(() -> endpoints.addressOf(match).map(ofEndpoints::get))
                .or(() -> Optional.ofNullable(ofMisses.get(match)));
    }

    /** Visits all flows, those of paths first. */
    public void forEach(BiConsumer<FlowMatch, Planned> visit) {
        ofPaths.forEach(visit);
        ofEndpoints.forEach((mac, planned) -> visit.accept(matchOf(mac), planned));
        ofMisses.forEach(visit);
    }

    /** A copy of all flows. */
    public ImmutableMap<FlowMatch, Planned> flows() {
        ImmutableMap.Builder<FlowMatch, Planned> all = ImmutableMap.builder();
        forEach(all::put);
        return all.buildOrThrow();
    }

    /** The matches whose flow may be new, changed or gone since an earlier plan, those of paths first. */
    public Set<FlowMatch> changedSince(FlowPlan before) {
        Set<FlowMatch> changed = new LinkedHashSet<>();
        PersistentMap.addChanged(before.ofPaths, ofPaths, changed);
        if (endpoints.equals(before.endpoints)) {
            ofEndpoints.changedSince(before.ofEndpoints).forEach(mac -> changed.add(matchOf(mac)));
        } else {
            ofEndpoints.keySet().forEach(mac -> changed.add(matchOf(mac)));
            before.ofEndpoints.keySet().forEach(mac -> changed.add(before.matchOf(mac)));
        }
        PersistentMap.addChanged(before.ofMisses, ofMisses, changed);
        return changed;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FlowPlan that && flows().equals(that.flows());
    }

    @Override
    public int hashCode() {
        return flows().hashCode();
    }

    @Override
    public String toString() {
        return flows().toString();
    }

    /** Why a flow exists. */
    public enum Purpose {
        /** Frames to a container of another peer. */
        TO_ENDPOINT,
        /** Broadcast and multicast frames from our containers. */
        BROADCAST,
        /** Frames from another peer for our containers. */
        FROM_PEER,
        /** Broadcasts of another peer: for our containers, and on to the next peers. */
        BROADCAST_FROM_PEER,
        /** Frames between two other peers. */
        RELAY,
        /** "Fragmentation needed" that the kernel answers to frames of our own containers. */
        PATH_MTU,
        /** The same for relayed frames. */
        PATH_MTU_RELAY,
        /** Frames from a container with a vport of its own, whose address is known. */
        FROM_STATION,
        /** Frames to a container with a vport of its own. */
        TO_STATION,
        /** Frames from another peer that the sleeve thread delivers to our containers. */
        FROM_SLEEVE,
        /** Heartbeats, which go to the agent. */
        HEARTBEAT,
        /** Tagged frames and those of rare types, after the first one missed. */
        REACTIVE,
        /** VXLAN frames from an address that belongs to no neighbour, after the first one missed. */
        FROM_UNKNOWN,
        /** Frames to an unknown address, after too many missed. */
        TO_UNKNOWN,
        /** Frames that must not leave the bridge or host. */
        DROP
    }

    /**
     * The actions for frames of one match.
     *
     * @param actions in order; empty to drop
     * @param purpose why the flow exists
     */
    public record Planned(List<Action> actions, Purpose purpose) {
        /** Copies the actions. */
        public Planned {
            actions = List.copyOf(actions);
        }
    }

    /** Collects flows; the first one for a match is kept. */
    static final class Builder {
        private final Map<FlowMatch, Planned> flows = new LinkedHashMap<>();

        void add(FlowMatch.Builder match, List<Action> actions, Purpose purpose) {
            add(match.build(), actions, purpose);
        }

        void add(FlowMatch match, List<Action> actions, Purpose purpose) {
            ActionChunks.forEachFlow(
                    match, actions, (link, part) -> flows.putIfAbsent(link, new Planned(part, purpose)));
        }

        ImmutableMap<FlowMatch, Planned> build() {
            return ImmutableMap.copyOf(flows);
        }
    }
}
