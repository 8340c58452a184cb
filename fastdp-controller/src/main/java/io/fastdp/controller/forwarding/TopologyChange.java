package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * A change of the topology that is in progress, because only one end of a connection has reported it so far. Nodes then
 * compute different broadcast trees, and Ethernet frames have no TTL that would end a loop between them. Immutable.
 *
 * <p>To prevent loops, a held peer keeps the trees from before its agent died, and a hop that reverses an earlier one
 * waits until the topology has settled.
 *
 * @param before the routes from before the change
 * @param expiry when the change counts as complete, even if some connection is still one-sided
 */
record TopologyChange(RoutingTable before, Duration expiry) {
    /** Several times as long as the gossip of an agent's death takes. */
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Removes each broadcast hop that leads back to the neighbour from which that source's broadcasts came before,
     * since that neighbour may still relay them to this node.
     *
     * @return the argument if it has no such hop
     */
    RoutingTable withoutReversedHops(RoutingTable live) {
        if (live.peers().values().stream().allMatch(entry -> reversedHop(entry).isEmpty())) {
            return live;
        }
        return new RoutingTable(
                live.self(),
                live.ownBroadcastTo(),
                ImmutableMap.copyOf(Maps.transformValues(live.peers(), this::withoutReversedHop)),
                live.relays());
    }

    private Optional<PeerName> reversedHop(PeerEntry entry) {
        return before.peer(entry.name()).flatMap(PeerEntry::broadcastFrom).filter(entry.broadcastTo()::contains);
    }

    private PeerEntry withoutReversedHop(PeerEntry entry) {
        return reversedHop(entry)
                .map(hop ->
                        entry.withBroadcastTo(ImmutableSet.copyOf(Sets.difference(entry.broadcastTo(), Set.of(hop)))))
                .orElse(entry);
    }
}
