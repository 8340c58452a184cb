package io.fastdp.agent.groups;

import com.google.common.collect.Lists;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonObject;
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
        List<Entry> groups,
        boolean complete,
        List<FloodedNode> flooded,
        Optional<String> error) {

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
            List<SubscribedNode> nodes) {}

    /**
     * An interface on this node that has joined a group.
     *
     * @param name the best name that is known: of a pod or a container, or else an id or the MAC address
     * @param isPod whether the name is that of a pod
     * @param identifier the key under which its addresses are allocated; blank if unknown
     * @param port the host end of its veth pair; blank unless it is an attached container
     */
    public record Subscriber(
            String name, boolean isPod, String mac, List<String> addresses, String identifier, String port) {
        /** Returns a copy with another name. */
        public Subscriber named(String other) {
            return new Subscriber(other, isPod, mac, addresses, identifier, port);
        }
    }

    /** Another node that has subscribers of a group. Its nickname is blank if unknown. */
    public record SubscribedNode(String name, String nickName, int subscribers) {}

    /**
     * A node that is sent all groups.
     *
     * @param reason the code of a {@link io.fastdp.multicast.group.FloodReason}
     */
    public record FloodedNode(String name, String nickName, boolean isLocal, String reason) {}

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
        return new GroupListing(group, changed, complete, flooded, error);
    }

    /** The JSON form. Its entries are built lazily. */
    public JsonObject json() {
        JsonObject fields = new JsonObject();
        group.ifPresent(asked -> fields.with("Group", asked));
        error.ifPresent(text -> fields.with("Error", text));
        return fields.with("Groups", Lists.transform(groups, GroupListing::json))
                .with("Complete", complete)
                .with(
                        "FloodedNodes",
                        Lists.transform(
                                flooded,
                                node -> node(node.name(), node.nickName())
                                        .with("Local", node.isLocal())
                                        .with("Reason", node.reason())));
    }

    private static JsonObject json(Entry entry) {
        return new JsonObject()
                .with("Group", entry.group())
                .with("SubscriberCount", entry.subscriberCount())
                .with("LocalCount", entry.localCount())
                .with(
                        "Local",
                        Lists.transform(
                                entry.local(),
                                subscriber -> new JsonObject()
                                        .with("Name", subscriber.name())
                                        .with("Pod", subscriber.isPod())
                                        .with("MAC", subscriber.mac())
                                        .with("Addresses", subscriber.addresses())
                                        .with("ID", subscriber.identifier())
                                        .with("Interface", subscriber.port())))
                .with("NodeCount", entry.nodeCount())
                .with(
                        "Nodes",
                        Lists.transform(
                                entry.nodes(),
                                node -> node(node.name(), node.nickName()).with("Subscribers", node.subscribers())));
    }

    private static JsonObject node(String name, String nickName) {
        return new JsonObject().with("Name", name).with("NickName", nickName);
    }

    /**
     * Reads what {@link #json} wrote.
     *
     * @throws IllegalArgumentException if a field is missing or has the wrong type
     */
    public static GroupListing read(JsonField root) {
        return new GroupListing(
                root.get("Group").optional(JsonField::string),
                root.get("Groups").list(GroupListing::entry),
                root.get("Complete").booleanValue(),
                root.get("FloodedNodes")
                        .list(node -> new FloodedNode(
                                node.get("Name").string(),
                                node.get("NickName").string(),
                                node.get("Local").booleanValue(),
                                node.get("Reason").string())),
                root.get("Error").optional(JsonField::string));
    }

    private static Entry entry(JsonField entry) {
        return new Entry(
                entry.get("Group").string(),
                entry.get("SubscriberCount").longValue(),
                entry.get("LocalCount").intValue(),
                entry.get("Local")
                        .list(subscriber -> new Subscriber(
                                subscriber.get("Name").string(),
                                subscriber.get("Pod").booleanValue(),
                                subscriber.get("MAC").string(),
                                subscriber.get("Addresses").list(JsonField::string),
                                subscriber.get("ID").string(),
                                subscriber.get("Interface").string())),
                entry.get("NodeCount").intValue(),
                entry.get("Nodes")
                        .list(node -> new SubscribedNode(
                                node.get("Name").string(),
                                node.get("NickName").string(),
                                node.get("Subscribers").intValue())));
    }
}
