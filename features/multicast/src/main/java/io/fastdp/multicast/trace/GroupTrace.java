package io.fastdp.multicast.trace;

import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.trace.NodeMembers.Member;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The result of {@code fastdp trace} for a multicast group: what stops the sender, which neighbours get a copy, and which
 * subscribers the probe reached. {@link GroupTraceFormatter} puts it into words. Immutable.
 *
 * @param port the UDP port that the user named, or 0
 * @param sendError why the sender's kernel refused the probe
 * @param agentError why the local agent could not be asked, so that no node is known
 */
public record GroupTrace(
        InetAddress group,
        int port,
        GroupSender sender,
        Optional<String> sendError,
        Optional<String> agentError,
        GroupView view,
        List<Node> nodes) {

    /** What happened to the group's traffic. */
    public enum Outcome {
        /** The group has subscribers, and the probe reached all of them. */
        ARRIVED,
        /** The sender has a fault, or the probe missed a subscriber. */
        LOST,
        NO_SUBSCRIBER,
        /** No fault was found, but the subscribers of some nodes are unknown. */
        LEFT
    }

    /** What keeps a program in the source from sending to the group over fastdp. */
    enum SenderFault {
        INTERFACE_DOWN,
        NO_ADDRESS,
        NO_ROUTE,
        OTHER_INTERFACE,
        REFUSED,
        NOT_ALLOWED,
        ISOLATED;

        /** Whether the sender's node stops the probe, and not its own network stack. */
        boolean isOnNode() {
            return this == NOT_ALLOWED || this == ISOLATED;
        }
    }

    /** Why the probe did not reach a subscriber. */
    enum Loss {
        /** The probe did not get past the sender's port. */
        NOT_SENT,
        /** The sender's node has no established path to the subscriber's node. */
        NO_PATH,
        /** The filter of the sender's node sends no copy in that direction. */
        WITHHELD,
        BETWEEN_NODES,
        ON_ITS_NODE
    }

    /**
     * A node of the cluster.
     *
     * @param peer its peer name
     * @param via the peer name of the neighbour over which the sender's node reaches it
     * @param isSleeve whether the connection to that neighbour uses sleeve instead of VXLAN
     * @param members empty if they are unknown
     * @param trouble why its members are unknown
     */
    record Node(
            String peer,
            String name,
            boolean isSelf,
            Optional<String> via,
            boolean isSleeve,
            boolean isEncrypted,
            Optional<NodeMembers> members,
            String trouble) {
        boolean hasSeenProbe() {
            return members.filter(NodeMembers::arrived).isPresent();
        }
    }

    /** A container or host that has joined the group, with its node. */
    record Joined(Node node, Member member) {}

    /**
     * A neighbour of the sender's node.
     *
     * @param behind the nodes to which it relays the sender's frames
     * @param isSent whether the filter sends it a copy, or it has seen the probe all the same
     */
    record Copy(Node neighbour, List<Node> behind, boolean isSent) {}

    public GroupTrace {
        nodes = nodes.stream().sorted(Comparator.comparing(Node::name)).toList();
    }

    static GroupTrace withoutAgent(InetAddress group, int port, GroupSender sender, String why) {
        GroupView unknown = new GroupView(true, false, Optional.empty(), Set.of(), Map.of());
        return new GroupTrace(group, port, sender, Optional.empty(), Optional.of(why), unknown, List.of());
    }

    public Outcome outcome() {
        if (!senderFaults().isEmpty() || !missed().isEmpty()) {
            return Outcome.LOST;
        }
        if (agentError.isPresent() || !unknown().isEmpty()) {
            return Outcome.LEFT;
        }
        return subscribers() == 0 ? Outcome.NO_SUBSCRIBER : Outcome.ARRIVED;
    }

    /** Returns the sender's faults in the order in which a packet meets them. */
    List<SenderFault> senderFaults() {
        return Stream.of(SenderFault.values()).filter(this::has).toList();
    }

    private boolean has(SenderFault fault) {
        // An interface that cannot send has lost its routes, which is not a second fault.
        boolean needsRoute = sender.canSend() && !isLinkScoped();
        return switch (fault) {
            case INTERFACE_DOWN -> !sender.isRunning();
            case NO_ADDRESS -> sender.isRunning() && sender.address().isEmpty();
            case NO_ROUTE -> needsRoute && sender.routedBy().isEmpty();
            case OTHER_INTERFACE ->
                needsRoute && !sender.routedBy().orElse(sender.device()).equals(sender.device());
            case REFUSED -> sendError.isPresent();
            case NOT_ALLOWED -> sender.isPod() && !view.isAllowed();
            case ISOLATED ->
                view.isAllowed()
                        && nodes.stream()
                                .filter(Node::isSelf)
                                .flatMap(node -> node.members().stream())
                                .anyMatch(found -> found.blocksSender().isPresent());
        };
    }

    /** Whether a program names the interface together with the group, as for {@code ff02::fb%eth0}. */
    boolean isLinkScoped() {
        return group instanceof Inet6Address && group.isMCLinkLocal();
    }

    boolean isAlwaysFlooded() {
        return Group.of(group).isEmpty();
    }

    /** Whether the probe got as far as the bridge. */
    boolean isProbeSent() {
        return sender.canSend()
                && !has(SenderFault.REFUSED)
                && senderFaults().stream().noneMatch(SenderFault::isOnNode);
    }

    /** Returns the members of all nodes, except for the sender, which gets its own datagrams from its kernel. */
    List<Joined> joined() {
        return nodes.stream()
                .flatMap(node -> node.members().stream()
                        .flatMap(found -> found.members().stream())
                        .filter(member -> !node.isSelf() || !member.mac().equals(sender.mac()))
                        .map(member -> new Joined(node, member)))
                .toList();
    }

    /** How many members the nodes have not listed. */
    int omitted() {
        return reported().mapToInt(NodeMembers::omitted).sum();
    }

    /** How many subscribers are in other networks. No other method counts them. */
    int isolated() {
        return reported().mapToInt(each -> each.isolated().orElse(0)).sum();
    }

    private Stream<NodeMembers> reported() {
        return nodes.stream().flatMap(node -> node.members().stream());
    }

    /** How many subscribers are known. */
    long subscribers() {
        return joined().stream().filter(each -> each.member().isSubscriber()).count() + omitted();
    }

    List<Joined> missed() {
        return joined().stream().filter(each -> each.member().isMissed()).toList();
    }

    /** Returns the nodes whose subscribers are unknown. */
    List<Node> unknown() {
        return nodes.stream().filter(node -> node.members().isEmpty()).toList();
    }

    /** Returns why the probe missed a subscriber on a node. */
    Loss lossAt(Node node) {
        if (!isProbeSent()) {
            return Loss.NOT_SENT;
        }
        if (node.isSelf() || node.hasSeenProbe()) {
            return Loss.ON_ITS_NODE;
        }
        return node.via().isEmpty() ? Loss.NO_PATH : isWithheld(node) ? Loss.WITHHELD : Loss.BETWEEN_NODES;
    }

    /** Whether no copy leaves towards a node. Sleeve filters without the kernel's help. */
    private boolean isWithheld(Node node) {
        return node.via().filter(view.withheld()::contains).isPresent()
                && (node.isSleeve() || view.kernelError().isEmpty());
    }

    List<Copy> copies() {
        return nodes.stream()
                .filter(node -> node.via().equals(Optional.of(node.peer())))
                .map(neighbour -> new Copy(
                        neighbour,
                        nodes.stream()
                                .filter(node -> node.via().equals(neighbour.via()) && !node.equals(neighbour))
                                .toList(),
                        !isWithheld(neighbour) || neighbour.hasSeenProbe()))
                .toList();
    }

    /** The name of the sender's node. */
    String ownNode() {
        return nodes.stream().filter(Node::isSelf).map(Node::name).findFirst().orElse("this node");
    }
}
