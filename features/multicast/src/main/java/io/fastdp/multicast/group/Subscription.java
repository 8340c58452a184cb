package io.fastdp.multicast.group;

import com.google.common.collect.ImmutableMap;
import java.util.Optional;

/**
 * The multicast frames that one node wants. Immutable.
 *
 * @param groups the groups that its containers have joined, each with the number of those containers
 * @param flood why it is sent all groups, whichever it has joined; empty if it is sent only those
 */
public record Subscription(ImmutableMap<Group, Integer> groups, Optional<FloodReason> flood) {
    /** The most groups that a node announces. */
    public static final int MAX_GROUPS = 1024;

    /** The subscription of a node whose groups are unknown. */
    public static Subscription everything(FloodReason reason) {
        return new Subscription(ImmutableMap.of(), Optional.of(reason));
    }
}
