package io.fastdp.policy;

import io.fastdp.policy.model.IpBlock;
import java.net.InetAddress;
import java.util.List;

/**
 * The source address that another node uses for its own traffic to pods, paired with the addresses that Kubernetes
 * lists for that node. Immutable.
 *
 * <p>The source address is the node's address on its container bridge. An {@code ipBlock} in a NetworkPolicy, however,
 * usually names a listed address. The pair lets the policy compiler apply such a block to the node's traffic.
 *
 * @param node the node's name
 * @param bridgeAddress an address of its bridge
 * @param listed the addresses that Kubernetes lists for the node, in the IP family of the bridge address
 */
public record NodeSourceAddress(String node, InetAddress bridgeAddress, List<InetAddress> listed) {
    public NodeSourceAddress {
        listed = List.copyOf(listed);
    }

    /** Whether the block covers any of the node's addresses and excludes none. */
    boolean isIn(IpBlock block) {
        return (block.covers(bridgeAddress) || listed.stream().anyMatch(block::covers))
                && !block.excepts(bridgeAddress)
                && listed.stream().noneMatch(block::excepts);
    }
}
