package io.fastdp.flows.report;

import io.fastdp.flows.history.FlowEnd;
import java.net.InetAddress;
import java.util.Set;

/**
 * The addresses that rules for nodes and for the API server must cover. Immutable.
 *
 * @param nodes the addresses of the Nodes; empty if they could not be read
 * @param apiServers the addresses of the API server; empty unless the caller has given them
 * @param allowsMulticast whether the namespace in question has the annotation for multicast
 */
public record Cluster(Set<InetAddress> nodes, Set<InetAddress> apiServers, boolean allowsMulticast) {
    /** Whether an end is a node, by the address of its bridge or by its own. */
    public boolean isNode(FlowEnd end) {
        return end.kind() == FlowEnd.Kind.NODE
                || end.address().filter(nodes::contains).isPresent();
    }
}
