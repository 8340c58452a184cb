package io.fastdp.multicast.gossip;

import com.google.common.collect.ImmutableSortedMap;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/**
 * Lets the subscriptions of all peers share one object for each group, and limits the number of different groups. A
 * subscription then takes two references per group. Not thread-safe.
 */
final class GroupPool {
    /** The most groups that an agent keeps for all its peers together. They take about 10 MB. */
    static final int CAPACITY = 65_536;

    private final int capacity;
    private final Map<Group, Shared> groups = new HashMap<>();
    private final Queue<PeerName> waiting = new ArrayDeque<>();

    private static final class Shared {
        private final Group group;
        private int references;

        Shared(Group group) {
            this.group = group;
        }
    }

    GroupPool(int capacity) {
        this.capacity = capacity;
    }

    /**
     * Returns an equal subscription that consists of shared groups, and must be released. If the groups do not fit, it
     * returns empty, and the peer waits for room.
     */
    Optional<Subscription> acquire(PeerName peer, Subscription subscription) {
        long added = subscription.groups().keySet().stream()
                .filter(group -> !groups.containsKey(group))
                .count();
        if (subscription.groups().size() > Subscription.MAX_GROUPS || groups.size() + added > capacity) {
            waiting.add(peer);
            return Optional.empty();
        }
        ImmutableSortedMap.Builder<Group, Integer> copy = ImmutableSortedMap.naturalOrder();
        subscription.groups().forEach((group, subscribers) -> {
            Shared shared = groups.computeIfAbsent(group, Shared::new);
            shared.references++;
            copy.put(shared.group, subscribers);
        });
        return Optional.of(new Subscription(copy.buildOrThrow(), subscription.flood()));
    }

    void release(PeerName peer, Subscription acquired) {
        waiting.remove(peer);
        for (Group group : acquired.groups().keySet()) {
            groups.computeIfPresent(group, (_, shared) -> --shared.references == 0 ? null : shared);
        }
    }

    /** Takes the peer that has waited longest, if any subscription would fit now. */
    Optional<PeerName> nextWaiting() {
        return groups.size() + Subscription.MAX_GROUPS <= capacity
                ? Optional.ofNullable(waiting.poll())
                : Optional.empty();
    }
}
