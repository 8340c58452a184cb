package io.fastdp.kubernetes.api;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A snapshot of all nodes of a Kubernetes cluster, from which an agent derives its connection targets and the size of
 * the IPAM quorum. Immutable.
 */
public record NodeList(List<ClusterNode> nodes) {
    /** Copies the list. */
    public NodeList {
        nodes = List.copyOf(nodes);
    }

    /** Names of the Node objects. */
    public Set<String> names() {
        return nodes.stream().map(ClusterNode::name).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The node from whose point of view the other nodes are selected.
     *
     * @param name the name of its Node object
     * @param addresses the addresses of its host
     */
    public record LocalNode(String name, Set<String> addresses) {}

    /**
     * The other nodes on which agents run or will run.
     *
     * @param targets the addresses to connect to; IPv4 if both ends have it
     * @param count how many there are, including those without a usable address
     * @param unusable nodes that report no address of their own, each mapped to the address of this host that it
     *     reports, or to ""
     */
    public record Others(List<String> targets, int count, SortedMap<String, String> unusable) {
        /** No other nodes. */
        public static final Others NONE = new Others(List.of(), 0, new TreeMap<>());
    }

    /**
     * The nodes that a node has to connect to, and whose majority initializes the IPAM ring in a new cluster.
     *
     * <p>A lost node is left out only if its agent never joined the cluster. One that did join may have initialized the
     * ring with others while this node was away. If two partitions left each other out, each would create its own ring.
     *
     * @param hasJoined whether a node's peer is on the cluster's list; true if that is not known
     */
    public Others others(LocalNode local, Predicate<String> hasJoined, Instant now) {
        String self = self(local);
        boolean ipv6First = nodes.stream()
                .filter(node -> node.name().equals(self))
                .flatMap(node -> node.addresses().stream().limit(1))
                .anyMatch(NodeList::isIpv6);
        List<String> targets = new ArrayList<>();
        SortedMap<String, String> unclear = new TreeMap<>();
        int count = 0;
        for (ClusterNode node : nodes) {
            if (node.name().equals(self) || !node.runsAgents() || (node.isLost(now) && !hasJoined.test(node.name()))) {
                continue;
            }
            count++;
            List<String> own = node.addresses().stream()
                    .filter(address -> !local.addresses().contains(address))
                    .toList();
            own.stream()
                    .filter(address -> ipv6First && isIpv6(address))
                    .findFirst()
                    .or(() -> own.stream().findFirst())
                    .ifPresent(targets::add);
            Optional<String> first = node.addresses().stream().findFirst();
            if (own.isEmpty() || !own.get(0).equals(first.get())) {
                unclear.put(node.name(), first.orElse(""));
            }
        }
        return new Others(targets.stream().distinct().toList(), count, unclear);
    }

    private static boolean isIpv6(String address) {
        return address.contains(":");
    }

    /** The local node's name in this list; if no node has its name, that of the node with its address. */
    private String self(LocalNode local) {
        return names().contains(local.name())
                ? local.name()
                : nodes.stream()
                        .filter(node -> node.addresses().stream().anyMatch(local.addresses()::contains))
                        .map(ClusterNode::name)
                        .findFirst()
                        .orElse(local.name());
    }
}
