package io.fastdp.guard.owner;

import io.fastdp.netlink.route.LinkIndex;

/**
 * The addresses that the container behind one bridge port holds. Immutable.
 *
 * @param port the interface index of the port
 * @param name the name of the port
 * @param rank the rank of the port's first attachment, which no other port of the node has
 */
public record PortAllocation(LinkIndex port, String name, long rank, RankedAddresses addresses) {
    PortAllocation with(RankedAddresses others) {
        return new PortAllocation(port, name, rank, others);
    }
}
