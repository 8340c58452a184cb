package io.fastdp.multicast.plan;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes this node's {@link HopFilter}: a neighbour is sent the groups to which it or a peer behind it subscribes. It
 * is sent everything if one of those peers wants everything or has no subscription, or if {@link DownstreamPeers}
 * cannot say who they are.
 *
 * <p>A planner remembers former routes, so a node keeps one planner for all its plans. An unchanged filter, and the
 * unchanged set of a neighbour, are the same objects as in the previous plan. Pure; not thread-safe.
 */
public final class FilterPlanner {
    /** The most pairs of a neighbour and a MAC address in a filter, which limits the kernel's memory and the size of a transaction. Beyond that, the largest sets are left out. */
    public static final int MAX_ENTRIES = 65_536;

    /**
     * The MAC addresses for one neighbour.
     *
     * @param subscriptions from which they were computed
     * @param addresses empty if they alone exceed the limit
     */
    private record Wanted(List<Subscription> subscriptions, Optional<ImmutableSet<MacAddress>> addresses) {}

    private final DownstreamPeers downstream = new DownstreamPeers();
    private final int maxEntries;
    private Map<PeerName, Wanted> wanted = Map.of();
    private HopFilter filter = HopFilter.FLOOD;

    /** A planner that knows no former routes. */
    public FilterPlanner() {
        this(MAX_ENTRIES);
    }

    FilterPlanner(int maxEntries) {
        this.maxEntries = maxEntries;
    }

    /**
     * Returns the current filter. Call this after each change of an argument, and about once a second, because former
     * routes expire with time.
     *
     * @param subscriptions what each other peer wants
     * @param now the time of a monotonic clock
     */
    public HopFilter plan(
            MeshView view, ForwardingState state, Map<PeerName, Subscription> subscriptions, Duration now) {
        Map<PeerName, Wanted> next = new LinkedHashMap<>();
        downstream
                .update(view, state, now)
                .asMap()
                .forEach((neighbour, peers) ->
                        selective(peers, subscriptions).ifPresent(all -> next.put(neighbour, wanted(neighbour, all))));
        wanted = next;
        HopFilter planned = new HopFilter(withinLimit());
        if (!planned.equals(filter)) {
            filter = planned;
        }
        return filter;
    }

    /** The peers' subscriptions; empty if one of the peers must be sent everything. */
    private static Optional<List<Subscription>> selective(
            Collection<PeerName> peers, Map<PeerName, Subscription> subscriptions) {
        List<Subscription> all = new ArrayList<>(peers.size());
        for (PeerName peer : peers) {
            Subscription subscription = subscriptions.get(peer);
            if (subscription == null || subscription.flood().isPresent()) {
                return Optional.empty();
            }
            all.add(subscription);
        }
        return Optional.of(all);
    }

    private Wanted wanted(PeerName neighbour, List<Subscription> subscriptions) {
        Wanted before = wanted.get(neighbour);
        if (before != null && before.subscriptions().equals(subscriptions)) {
            return new Wanted(subscriptions, before.addresses());
        }
        Optional<ImmutableSet<MacAddress>> addresses = union(subscriptions);
        return new Wanted(
                subscriptions, before != null && before.addresses().equals(addresses) ? before.addresses() : addresses);
    }

    private Optional<ImmutableSet<MacAddress>> union(List<Subscription> subscriptions) {
        Set<MacAddress> addresses = new HashSet<>();
        for (Subscription subscription : subscriptions) {
            subscription.groups().keySet().forEach(group -> addresses.add(group.mac()));
            if (addresses.size() > maxEntries) {
                return Optional.empty();
            }
        }
        return Optional.of(ImmutableSet.copyOf(addresses));
    }

    /** Leaves out the largest sets: they cost the most entries, and their neighbours want the most groups anyway. */
    private ImmutableMap<PeerName, ImmutableSet<MacAddress>> withinLimit() {
        Map<PeerName, ImmutableSet<MacAddress>> sets = new LinkedHashMap<>();
        wanted.forEach((neighbour, it) -> it.addresses().ifPresent(addresses -> sets.put(neighbour, addresses)));
        long entries = sets.values().stream().mapToLong(Set::size).sum();
        if (entries > maxEntries) {
            List<Map.Entry<PeerName, ImmutableSet<MacAddress>>> largestFirst =
                    new ArrayList<>(ImmutableMap.copyOf(sets).entrySet());
            largestFirst.sort(Comparator.comparingInt(entry -> -entry.getValue().size()));
            for (int i = 0; entries > maxEntries; i++) {
                entries -= largestFirst.get(i).getValue().size();
                sets.remove(largestFirst.get(i).getKey());
            }
        }
        return ImmutableMap.copyOf(sets);
    }
}
