package io.fastdp.fixed;

import io.fastdp.fixed.gossip.Holder;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of the fixed range. Immutable.
 *
 * @param holders the uses of its addresses on all nodes, sorted by address
 * @param mismatch names the nodes that have another range, or none
 */
public record FixedStatus(Cidr range, List<Holder> holders, Optional<String> mismatch) {}
