package io.fastdp.fixed;

import io.fastdp.fixed.gossip.Holder;
import io.fastdp.fixed.reserved.ReservedAddress;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A snapshot of the fixed range. Immutable.
 *
 * @param holders the uses of its addresses on all nodes, sorted by address
 * @param mismatch names the nodes that have another range, or none
 * @param reserved the addresses that belong to no node
 */
public record FixedStatus(Cidr range, List<Holder> holders, Optional<String> mismatch, List<ReservedAddress> reserved) {
    public FixedStatus(Cidr range, List<Holder> holders, Optional<String> mismatch) {
        this(range, holders, mismatch, List.of());
    }

    List<Holder> holdersWithReserved() {
        return Stream.concat(holders.stream(), reserved.stream().map(ReservedAddress::toHolder))
                .toList();
    }
}
