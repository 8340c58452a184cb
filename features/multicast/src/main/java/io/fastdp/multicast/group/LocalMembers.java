package io.fastdp.multicast.group;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Maps;
import io.fastdp.netlink.MacAddress;
import java.util.Collection;
import java.util.Optional;

/**
 * The group memberships of this node's containers. Immutable.
 *
 * @param members the MAC addresses of the subscribers of each group; at most {@link Subscription#MAX_GROUPS} groups
 * @param flood why this node needs the frames of all groups, if it does
 */
public record LocalMembers(ImmutableSetMultimap<Group, MacAddress> members, Optional<FloodReason> flood) {
    /** The state before any container has been asked. */
    public static final LocalMembers UNKNOWN =
            new LocalMembers(ImmutableSetMultimap.of(), Optional.of(FloodReason.LEARNING));

    /** What this node announces. */
    public Subscription subscription() {
        return new Subscription(ImmutableMap.copyOf(Maps.transformValues(members.asMap(), Collection::size)), flood);
    }
}
