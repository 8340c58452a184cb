package io.fastdp.multicast.group;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;

/**
 * Says which multicast frames this node sends to each neighbour, whether it originates or relays them. The filter only
 * removes copies from the flooding of broadcasts, so it can cause neither a loop nor a duplicate. Immutable.
 *
 * @param wanted the MAC addresses of the groups that have a subscriber on or behind a neighbour; a neighbour without an
 *     entry is sent everything
 */
public record HopFilter(ImmutableMap<PeerName, ImmutableSet<MacAddress>> wanted) {
    /** Sends everything to every neighbour. */
    public static final HopFilter FLOOD = new HopFilter(ImmutableMap.of());

    /** Whether an untagged IP packet with this destination MAC address is sent to a neighbour. */
    public boolean sends(PeerName neighbour, MacAddress destination) {
        ImmutableSet<MacAddress> groups = wanted.get(neighbour);
        return groups == null || !Group.isFilterable(destination) || groups.contains(destination);
    }
}
