package io.fastdp.policy;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.fastdp.policy.model.NodeSelector;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The labels and addresses of the cluster's nodes, as policies see them. Confined to one thread. */
final class ClusterNodes {
    private record Node(Map<String, String> labels, List<InetAddress> addresses) {}

    private final String self;
    private final Map<String, Node> nodes = new HashMap<>();
    /** Nodes behind one router may list the same external address. */
    private final SetMultimap<InetAddress, String> listedBy = HashMultimap.create(0, 1);

    private Map<InetAddress, String> bridges = Map.of();
    private Set<InetAddress> hostAddresses = Set.of();
    private long version;

    /** @param self the name of this node */
    ClusterNodes(String self) {
        this.self = self;
    }

    /** Sets what the API server lists for a node, which is nothing if it was deleted. */
    void put(String name, Map<String, String> labels, Collection<InetAddress> addresses) {
        Node node = new Node(Map.copyOf(labels), List.copyOf(addresses));
        Node before = labels.isEmpty() && addresses.isEmpty() ? nodes.remove(name) : nodes.put(name, node);
        if (node.equals(before)) {
            return;
        }
        if (before != null) {
            before.addresses().forEach(address -> listedBy.remove(address, name));
        }
        addresses.forEach(address -> listedBy.put(address, name));
        version++;
    }

    /** Sets the addresses of the other nodes' bridges, with the names of their nodes. */
    void setBridges(Map<InetAddress, String> all) {
        if (!bridges.equals(all)) {
            bridges = Map.copyOf(all);
            version++;
        }
    }

    /** Sets the addresses of all interfaces of this host. The compiled rules ask the kernel instead. */
    void setHostAddresses(Set<InetAddress> all) {
        hostAddresses = Set.copyOf(all);
    }

    /** A number that changes with everything on which the compiled rules depend. */
    long version() {
        return version;
    }

    Set<InetAddress> bridges() {
        return bridges.keySet();
    }

    /** The node that has an address on an interface other than a remote bridge. */
    Optional<String> nodeAt(InetAddress address) {
        return hostAddresses.contains(address) || listedBy.containsEntry(address, self)
                ? Optional.of(self)
                : listedBy.get(address).stream().min(String::compareTo);
    }

    /** The addresses that the API server lists for a node; none if there is no such node. */
    List<InetAddress> addressesOf(String name) {
        Node node = nodes.get(name);
        return node == null ? List.of() : node.addresses();
    }

    /** The other node whose bridge has an address. */
    Optional<String> bridgeAt(InetAddress address) {
        return Optional.ofNullable(bridges.get(address));
    }

    boolean selectsSelf(NodeSelector selector) {
        return selects(selector, self);
    }

    private boolean selects(NodeSelector selector, String name) {
        Node node = nodes.get(name);
        return selector.labels().matches(node == null ? Map.of() : node.labels());
    }

    /** The listed addresses and the bridge addresses of the selected nodes. */
    Stream<InetAddress> addresses(NodeSelector selector) {
        return Stream.concat(listedBy.entries().stream(), bridges.entrySet().stream())
                .filter(each -> selects(selector, each.getValue()))
                .map(Map.Entry::getKey);
    }

    boolean matches(NodeSelector selector, InetAddress address) {
        return (hostAddresses.contains(address) && selectsSelf(selector))
                || Stream.concat(listedBy.get(address).stream(), bridgeAt(address).stream())
                        .anyMatch(name -> selects(selector, name));
    }
}
