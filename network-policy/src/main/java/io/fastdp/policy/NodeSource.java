package io.fastdp.policy;

import io.fastdp.policy.model.IpBlock;
import java.net.InetAddress;
import java.util.List;

/**
 * The address that programs of another node have for the pods here, beside those by which the cluster knows the node.
 * Immutable.
 *
 * @param node its name
 * @param seen an address of its bridge
 * @param listed addresses that Kubernetes shows for the node, of the same family
 */
public record NodeSource(String node, InetAddress seen, List<InetAddress> listed) {
    public NodeSource {
        listed = List.copyOf(listed);
    }

    /** Whether the block has any of the node's addresses, and excepts none. */
    boolean isIn(IpBlock block) {
        return (block.covers(seen) || listed.stream().anyMatch(block::covers))
                && !block.excepts(seen)
                && listed.stream().noneMatch(block::excepts);
    }
}
