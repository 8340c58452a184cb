package io.fastdp.multicast.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord.Capitalized;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The multicast groups of the network with their subscribers, as one node knows them. Immutable.
 *
 * @param group the group that was asked for. It is the first entry, and is followed by the other groups of its MAC
 *     address. Empty if all groups were asked for; each entry then names only its first subscribers and nodes.
 * @param complete false if the network has more groups than can be listed
 * @param flooded the nodes that are sent all groups, which may include this one
 * @param error why the kernel does not filter
 */
public record GroupListing(
        Optional<String> group,
        Optional<String> error,
        @JsonProperty(required = true) List<Entry> groups,
        boolean complete,
        @JsonProperty("FloodedNodes") List<FloodedNode> flooded)
        implements Capitalized {

    /**
     * One group.
     *
     * @param subscriberCount the subscribers on all nodes
     * @param localCount the subscribers on this node
     * @param nodeCount the other nodes that have subscribers
     */
    public record Entry(
            String group,
            long subscriberCount,
            int localCount,
            List<Subscriber> local,
            int nodeCount,
            List<SubscribedNode> nodes)
            implements Capitalized {}

    /**
     * An interface on this node that has joined a group.
     *
     * @param name the best name that is known: of a pod or a container, or else an id or the MAC address
     * @param isPod whether the name is that of a pod
     * @param identifier the key under which its addresses are allocated; blank if unknown
     * @param port the host end of its veth pair; blank unless it is an attached container
     */
    public record Subscriber(
            String name,
            @JsonProperty("Pod") boolean isPod,
            @JsonProperty("MAC") String mac,
            List<String> addresses,
            @JsonProperty("ID") String identifier,
            @JsonProperty("Interface") String port)
            implements Capitalized {
        /** Returns a copy with another name. */
        public Subscriber named(String other) {
            return new Subscriber(other, isPod, mac, addresses, identifier, port);
        }
    }

    /** Another node that has subscribers of a group. Its nickname is blank if unknown. */
    public record SubscribedNode(String name, String nickName, int subscribers) implements Capitalized {}

    /**
     * A node that is sent all groups.
     *
     * @param reason the code of a {@link io.fastdp.multicast.group.FloodReason}
     */
    public record FloodedNode(
            String name,
            String nickName,
            @JsonProperty("Local") boolean isLocal,
            String reason) implements Capitalized {}

    /** Returns a copy in which each subscriber on this node is replaced. */
    public GroupListing withSubscribers(UnaryOperator<Subscriber> change) {
        List<Entry> changed = groups.stream()
                .map(entry -> new Entry(
                        entry.group(),
                        entry.subscriberCount(),
                        entry.localCount(),
                        entry.local().stream().map(change).toList(),
                        entry.nodeCount(),
                        entry.nodes()))
                .toList();
        return new GroupListing(group, error, changed, complete, flooded);
    }
}
