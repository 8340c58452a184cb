package io.fastdp.multicast.gossip;

import com.google.common.collect.ImmutableSortedMap;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A broadcast that says how a node's subscription has changed between two sequence numbers. It holds the new state of
 * each changed group, so it also applies to any sequence number in between. Immutable.
 *
 * @param uid the run of the agent, within which the sequence numbers count
 * @param flood the new flood reason
 * @param groups the new number of subscribers of each changed group; 0 if the last one has left
 */
record Delta(PeerUid uid, long from, long to, Optional<FloodReason> flood, Map<Group, Integer> groups)
        implements GossipData {
    /** Enough to replace all groups of a node. */
    static final int MAX_GROUPS = 2 * Subscription.MAX_GROUPS;

    /** The change from the subscription with the sequence number {@code from} to the next one. */
    static Delta between(PeerUid uid, long from, Subscription before, Subscription after) {
        SortedMap<Group, Integer> changed = new TreeMap<>();
        before.groups().keySet().stream()
                .filter(group -> !after.groups().containsKey(group))
                .forEach(group -> changed.put(group, 0));
        after.groups().forEach((group, subscribers) -> {
            if (!subscribers.equals(before.groups().get(group))) {
                changed.put(group, subscribers);
            }
        });
        return new Delta(uid, from, from + 1, after.flood(), ImmutableSortedMap.copyOfSorted(changed));
    }

    /** Whether this delta can be applied to the subscription with that sequence number, and advances it. */
    boolean follows(long sequence) {
        return from <= sequence && sequence < to;
    }

    Subscription applyTo(Subscription before) {
        // A sorted map is copied in linear time.
        SortedMap<Group, Integer> after = new TreeMap<>(ImmutableSortedMap.copyOf(before.groups()));
        after.putAll(groups);
        after.values().removeIf(subscribers -> subscribers == 0);
        return new Subscription(ImmutableSortedMap.copyOfSorted(after), flood);
    }

    @Override
    public List<byte[]> encode() {
        return List.of(SubscriptionCodec.encode(this));
    }

    /** If no single delta can stand for both, the later one remains, and its receivers repair the gap. */
    @Override
    public GossipData merge(GossipData later) {
        if (!(later instanceof Delta next) || !next.uid.equals(uid) || !next.follows(to)) {
            return later;
        }
        SortedMap<Group, Integer> both = new TreeMap<>(groups);
        both.putAll(next.groups);
        return both.size() > MAX_GROUPS
                ? next
                : new Delta(uid, Math.min(from, next.from), next.to, next.flood, ImmutableSortedMap.copyOfSorted(both));
    }
}
