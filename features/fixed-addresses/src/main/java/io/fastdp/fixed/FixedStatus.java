package io.fastdp.fixed;

import io.fastdp.fixed.gossip.Holder;
import io.fastdp.ipam.address.Cidr;
import java.util.List;

/**
 * A snapshot of the fixed range. Immutable.
 *
 * @param holders the uses of its addresses on all nodes, sorted by address
 */
public record FixedStatus(Cidr range, List<Holder> holders) {}
