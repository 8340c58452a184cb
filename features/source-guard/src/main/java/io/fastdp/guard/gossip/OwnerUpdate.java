package io.fastdp.guard.gossip;

import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.mesh.peer.PeerName;
import java.util.Map;

/**
 * A message with the addresses that one node holds, or with a change of them. Immutable.
 *
 * @param version the time of the change in milliseconds since 1970, or more if the node's clock went back
 * @param base the version to which the ranks apply, or {@link #WHOLE}
 * @param ranks the rank of each address; {@link RankedAddresses#ABSENT} removes one
 */
record OwnerUpdate(PeerName node, long version, long base, Map<Address, Long> ranks) {
    /** The base of an update that lists all addresses of the node. */
    static final long WHOLE = 0;
}
