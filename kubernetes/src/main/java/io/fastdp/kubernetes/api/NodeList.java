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

/** All nodes of a cluster at one moment. Immutable. */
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
     * One of the nodes, as the others are to be asked for.
     *
     * @param name of its Node object
     * @param addresses of its host
     */
    public record Viewer(String name, Set<String> addresses) {}

    /**
     * The other nodes on which agents run or will run.
     *
     * @param targets where they are dialled: by IPv4 if both ends have it
     * @param count how many there are, also those that cannot be dialled
     * @param unclear nodes that report no address of their own: what each reports though it is ours, or an empty text
     */
    public record Others(List<String> targets, int count, SortedMap<String, String> unclear) {
        /** Without any. */
        public static final Others NONE = new Others(List.of(), 0, new TreeMap<>());
    }

    /**
     * The nodes that one of them has to find, and whose majority divides the address range in a new cluster.
     *
     * <p>A lost node is left out only if its agent never joined the cluster. One that did join may have divided the range with others
     * while this node was away. If both parts of a cluster left each other out, each would do that by itself.
     *
     * @param hasJoined whether a node's peer is on the cluster's list; true if that is not known
     */
    public Others others(Viewer viewer, Predicate<String> hasJoined, Instant now) {
        String self = self(viewer);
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
                    .filter(address -> !viewer.addresses().contains(address))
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

    /** If no node has the viewer's name, it is the one with its address. */
    private String self(Viewer viewer) {
        return names().contains(viewer.name())
                ? viewer.name()
                : nodes.stream()
                        .filter(node -> node.addresses().stream().anyMatch(viewer.addresses()::contains))
                        .map(ClusterNode::name)
                        .findFirst()
                        .orElse(viewer.name());
    }
}
