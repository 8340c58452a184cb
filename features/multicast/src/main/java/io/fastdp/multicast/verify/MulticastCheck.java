package io.fastdp.multicast.verify;

import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.verify.VerifyExtension.Node;
import io.fastdp.diagnostics.verify.VerifyExtension.Requests;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.verify.MulticastRound.Delivery;
import io.fastdp.multicast.verify.MulticastRpc.Received;
import io.fastdp.netlink.IpAddresses;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The command's side of the multicast test of {@code fastdp verify}. If any node snoops, a first round has a single
 * subscriber and shows whether the other nodes are spared. In the last round all nodes are subscribers. A round with a
 * fault is repeated once, so that a lost packet or a route that has just changed is not reported. Confined to one thread.
 */
public final class MulticastCheck {
    private final String run;
    private final List<Node> nodes;
    private final Requests requests;
    private final List<String> groups = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private int rounds;
    private long toSubscribers;
    private long toOthers;
    private long spared;

    public MulticastCheck(String run, List<Node> nodes, Requests requests) {
        this.run = run;
        this.nodes = nodes;
        this.requests = requests;
    }

    /**
     * Returns a group that is unlikely to share its MAC address with a group in use. It is in the organization-local
     * scope 239.192.0.0/14 (RFC 2365), or a transient site-local IPv6 group (RFC 3307).
     */
    public static InetAddress randomGroup(boolean ipv6, RandomGenerator random) {
        byte[] octets = new byte[ipv6 ? 16 : 4];
        int last = octets.length - 1;
        octets[last] = (byte) random.nextInt(256);
        octets[last - 1] = (byte) random.nextInt(256);
        octets[last - 2] = (byte) (ipv6 ? random.nextInt(256) : 192 + random.nextInt(4));
        // A solicited-node group, which is always flooded, has 0xff here.
        octets[last - 3] = (byte) (ipv6 ? random.nextInt(0x80, 0xff) : 239);
        if (ipv6) {
            octets[0] = (byte) 0xff;
            octets[1] = 0x15;
        }
        return IpAddresses.of(octets);
    }

    /**
     * Tests a group, unless fewer than two nodes can join it, or none may send.
     *
     * @param reaches whether unicast works between two peers; if not, that is the fault, and multicast is not judged
     */
    public void test(InetAddress group, BiPredicate<String, String> reaches) throws IOException {
        List<Node> members = nodes.stream().filter(node -> canJoin(node, group)).toList();
        if (members.size() < 2 || members.stream().noneMatch(MulticastCheck::maySend)) {
            return;
        }
        MulticastRound first = new MulticastRound(List.of());
        if (Group.of(group).isPresent() && members.stream().anyMatch(MulticastCheck::isSnooping)) {
            first = confirmed(group, members, members.subList(0, 1), reaches);
            toOthers += first.toOthers();
            spared += first.spared();
        }
        MulticastRound round = confirmed(group, members, members, reaches);
        toSubscribers += round.toSubscribers();
        groups.add(InetAddresses.toAddrString(group));
        boolean ipv6 = group instanceof Inet6Address;
        for (String fault : first.and(round).faults()) {
            if (!ipv6 || !faults.contains(fault)) {
                faults.add(ipv6 ? "over IPv6, " + fault : fault);
            }
        }
    }

    private MulticastRound confirmed(
            InetAddress group, List<Node> members, List<Node> subscribers, BiPredicate<String, String> reaches)
            throws IOException {
        Map<String, RpcKind.Empty> ready = request(MulticastRpc.JOIN, group, subscribers, members);
        List<Node> joined =
                members.stream().filter(node -> ready.containsKey(node.peer())).toList();
        MulticastRound first = round(group, joined, subscribers, reaches);
        return first.faults().isEmpty() ? first : round(group, joined, subscribers, reaches);
    }

    private MulticastRound round(
            InetAddress group, List<Node> members, List<Node> subscribers, BiPredicate<String, String> reaches)
            throws IOException {
        rounds++;
        List<Node> senders = members.stream().filter(MulticastCheck::maySend).toList();
        Map<String, MulticastRpc.Sent> sent = request(MulticastRpc.SEND, group, senders, senders);
        Map<String, MulticastRpc.Counts> counted = request(MulticastRpc.COUNT, group, senders, members);
        List<Delivery> deliveries = new ArrayList<>();
        for (Node to : members) {
            MulticastRpc.Counts counts = counted.get(to.peer());
            List<Received> received = counts == null ? List.of() : counts.received();
            boolean isSubscriber = subscribers.contains(to);
            for (int i = 0; i < Math.min(senders.size(), received.size()); i++) {
                Node from = senders.get(i);
                MulticastRpc.Sent result = sent.get(from.peer());
                if (!from.equals(to) && result != null && reaches.test(from.peer(), to.peer())) {
                    deliveries.add(new Delivery(from, result, to, isSubscriber, received.get(i)));
                }
            }
        }
        return new MulticastRound(deliveries);
    }

    /** Sends a step to the nodes {@code asked}. {@code named} are the subscribers or the senders. */
    private <R extends JsonRecord> Map<String, R> request(
            RpcKind<MulticastRpc.Round, R> step, InetAddress group, List<Node> named, List<Node> asked)
            throws IOException {
        String peers = named.stream().map(Node::peer).collect(Collectors.joining(" "));
        MulticastRpc.Round request = new MulticastRpc.Round(run, InetAddresses.toAddrString(group), rounds, peers);
        // An empty list would ask all other nodes.
        return asked.isEmpty()
                ? Map.of()
                : requests.send(step, request, asked.stream().map(Node::peer).toList());
    }

    /** The faults, one line each. */
    public List<String> faults() {
        return List.copyOf(faults);
    }

    private List<String> notAllowed() {
        return nodes.stream()
                .filter(node -> settings(node).isPresent() && !maySend(node))
                .map(Node::name)
                .toList();
    }

    /** The summary for people. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (!groups.isEmpty()) {
            lines.add("Multicast to " + String.join(" and ", groups) + ": "
                    + (!faults.isEmpty()
                            ? "with faults"
                            : toSubscribers == 0
                                    ? "not tested, because no subscriber is reachable"
                                    : "each subscriber gets each datagram once"));
        }
        if (toOthers > 0) {
            lines.add("Multicast snooping: " + spared + " of " + toOthers
                    + " paths to nodes without a subscriber carried no copy");
        }
        if (!notAllowed().isEmpty()) {
            lines.add("Multicast: not sent from " + MulticastRound.names(notAllowed()) + " (--allow-mcast=false)");
        }
        return lines;
    }

    /** The summary for programs. {@code notTested} is always empty, and remains for the scripts that read it. */
    public record Summary(
            List<String> groups,
            long pathsToSubscribers,
            long pathsToOthers,
            long pathsSpared,
            List<String> notAllowed,
            List<String> notTested)
            implements JsonRecord {}

    public Summary summary() {
        return new Summary(List.copyOf(groups), toSubscribers, toOthers, spared, notAllowed(), List.of());
    }

    private static Optional<MulticastRpc.Multicast> settings(Node node) {
        return node.endpoint().features().get(MulticastRpc.SETTINGS);
    }

    private static boolean canJoin(Node node, InetAddress group) {
        return settings(node).isPresent()
                && !(group instanceof Inet6Address && node.endpoint().ipv6().isEmpty());
    }

    private static boolean maySend(Node node) {
        return settings(node).filter(MulticastRpc.Multicast::isAllowed).isPresent();
    }

    private static boolean isSnooping(Node node) {
        return settings(node).filter(MulticastRpc.Multicast::isSnooping).isPresent();
    }
}
