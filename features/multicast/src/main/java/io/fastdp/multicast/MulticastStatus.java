package io.fastdp.multicast;

import com.google.common.collect.ImmutableMap;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import java.util.Optional;

/**
 * The state of multicast snooping on one node. Immutable.
 *
 * @param peers what each other node wants
 * @param filter which groups are sent to which neighbour
 * @param kernelError why the kernel does not apply the filter, so that VXLAN paths carry all groups
 * @param copies the traffic since the agent started, over VXLAN and sleeve; up to a second old
 */
public record MulticastStatus(
        LocalMembers local,
        ImmutableMap<PeerName, Subscription> peers,
        HopFilter filter,
        Optional<String> kernelError,
        CopyCounts copies) {}
