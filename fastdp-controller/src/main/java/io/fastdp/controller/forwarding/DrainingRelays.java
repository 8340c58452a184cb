package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.Relay;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The routes that this node has stopped relaying, but on which frames may still arrive, because their source learns of a
 * change later or prefers its held route. Only VXLAN devices need them: the other data paths relay unplanned frames in
 * user space. Immutable.
 *
 * @param until when each is forgotten, unless its source is a held peer then
 */
record DrainingRelays(ImmutableMap<Relay, Duration> until) {
    static final DrainingRelays NONE = new DrainingRelays(ImmutableMap.of());

    /** Longer than a source prefers a held route. */
    static final Duration TIMEOUT = HeldPeers.PREFER.plusSeconds(5);

    /** Each costs a device, and a large cluster passes through thousands of routes while its nodes connect. */
    private static final int LIMIT = 128;

    /** Adds the relays that a change of the routes has removed, and forgets those that have expired. */
    DrainingRelays after(RoutingTable before, RoutingTable next, HeldPeers held, Duration now) {
        Map<Relay, Duration> all = new LinkedHashMap<>(until);
        all.entrySet()
                .removeIf(it -> !leadsOn(it.getKey(), next)
                        || (now.compareTo(it.getValue()) >= 0
                                && !held.byName().containsKey(it.getKey().source())));
        if (!before.relays().equals(next.relays())) {
            Set<Relay> remaining = new HashSet<>(next.relays());
            all.keySet().removeIf(remaining::contains);
            before.relays().stream()
                    .filter(relay -> !remaining.contains(relay) && leadsOn(relay, next))
                    .limit(LIMIT - all.size())
                    .forEach(relay -> all.put(relay, now.plus(TIMEOUT)));
        }
        return all.equals(until) ? this : new DrainingRelays(ImmutableMap.copyOf(all));
    }

    /** Another next hop might lead back to the source, and so make a loop. */
    private static boolean leadsOn(Relay relay, RoutingTable routes) {
        return routes.peer(relay.source()).isPresent()
                && routes.peer(relay.destination())
                        .filter(it -> it.nextHop().equals(relay.to()))
                        .isPresent();
    }
}
