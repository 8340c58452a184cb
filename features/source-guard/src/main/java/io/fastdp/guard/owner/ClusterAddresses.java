package io.fastdp.guard.owner;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The addresses that each node holds. Immutable. */
public record ClusterAddresses(ImmutableMap<PeerName, RankedAddresses> byNode) {
    public static final ClusterAddresses EMPTY = new ClusterAddresses(ImmutableMap.of());

    /** Returns a copy in which a node holds these addresses. */
    public ClusterAddresses with(PeerName node, RankedAddresses addresses) {
        return new ClusterAddresses(ImmutableMap.<PeerName, RankedAddresses>builder()
                .putAll(byNode)
                .put(node, addresses)
                .buildKeepingLast());
    }

    /** Whether both have the same object for each node. */
    @SuppressWarnings("ReferenceEquality")
    boolean sharesAllWith(ClusterAddresses other) {
        return byNode.size() == other.byNode.size()
                && Iterables.all(byNode.entrySet(), each -> other.byNode.get(each.getKey()) == each.getValue());
    }

    /** Returns the rank of an address's owner, or {@link RankedAddresses#ABSENT}. It searches the table of each node. */
    public long rankOf(Address address) {
        long highest = RankedAddresses.ABSENT;
        for (RankedAddresses each : byNode.values()) {
            highest = Math.max(highest, each.rankOf(address));
        }
        return highest;
    }

    /** Passes on each address whose rank at a node has changed, with its new rank there. */
    @SuppressWarnings("ReferenceEquality") // what is shared has not changed
    public void forEachChangeSince(ClusterAddresses before, BiConsumer<Address, Long> action) {
        if (byNode == before.byNode) {
            return;
        }
        int common = 0;
        for (Map.Entry<PeerName, RankedAddresses> each : byNode.entrySet()) {
            RankedAddresses earlier = before.byNode.get(each.getKey());
            common += earlier == null ? 0 : 1;
            if (earlier != each.getValue()) {
                each.getValue()
                        .changesSince(Objects.requireNonNullElse(earlier, RankedAddresses.EMPTY))
                        .forEach(action);
            }
        }
        if (common < before.byNode.size()) {
            Maps.filterKeys(before.byNode, node -> !byNode.containsKey(node))
                    .forEach((node, gone) ->
                            RankedAddresses.EMPTY.changesSince(gone).forEach(action));
        }
    }

    /** Returns the addresses that were found on the interfaces to which this address was allocated. */
    List<Address> foundBeside(Address allocated) {
        List<Address> found = new ArrayList<>();
        for (RankedAddresses each : byNode.values()) {
            long attached = each.rankOf(allocated);
            if (attached > 0) {
                found.addAll(each.filter((address, rank) -> rank == -attached).addresses());
            }
        }
        return found;
    }
}
