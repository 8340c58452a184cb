package io.fastdp.multicast.status;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.multicast.status.GroupListing.Entry;
import io.fastdp.multicast.status.GroupListing.FloodedNode;
import io.fastdp.multicast.status.GroupListing.SubscribedNode;
import io.fastdp.multicast.status.GroupListing.Subscriber;
import io.fastdp.multicast.status.MulticastReport.FloodedPeer;
import io.fastdp.netlink.MacAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Builds a {@link GroupListing} from the agent's status, in one pass over the subscriptions of all nodes. Confined to
 * one thread.
 */
public final class GroupListingBuilder {
    /** The subscribers and the nodes that the list of all groups names for each group. */
    static final int NAMED = 3;

    /** Bounds the memory of a request, since each node may announce groups that no other node has. */
    static final int MAX_GROUPS = 16_384;

    private static final String HOST = "the host";

    private final MulticastStatus status;
    private final RouterReport router;
    private final List<Peer> peers;

    /** Another node, with a blank nickname if that is unknown. */
    private record Peer(String name, String nickName, Subscription subscription) {}

    /** The subscribers of one group that have been found so far. */
    private static final class Tally {
        private final List<SubscribedNode> nodes = new ArrayList<>(NAMED);
        private int nodeCount;
        private long subscribers;
    }

    public GroupListingBuilder(MulticastStatus status, RouterReport router) {
        this.status = status;
        this.router = router;
        Map<String, String> nickNames = new HashMap<>();
        router.heldPeers().forEach(peer -> nickNames.put(peer.name(), peer.nickName()));
        router.peers().forEach(peer -> nickNames.put(peer.name(), peer.nickName()));
        this.peers = status.peers().entrySet().stream()
                .map(peer -> {
                    String name = peer.getKey().toString();
                    return new Peer(name, nickNames.getOrDefault(name, ""), peer.getValue());
                })
                // The length comes first, so that node9 precedes node10.
                .sorted(Comparator.comparingInt((Peer peer) -> peer.nickName().length())
                        .thenComparing(Peer::nickName)
                        .thenComparing(Peer::name))
                .toList();
    }

    /** The nodes that are sent all groups, this one first. Its cost does not depend on the number of groups. */
    public List<FloodedNode> flooded() {
        List<FloodedNode> flooded = new ArrayList<>();
        status.local()
                .flood()
                .ifPresent(
                        reason -> flooded.add(new FloodedNode(router.name(), router.nickName(), true, reason.code())));
        floodedPeers()
                .forEach(peer -> flooded.add(new FloodedNode(
                        peer.name(), peer.nickName(), false, peer.reason().code())));
        return flooded;
    }

    /** The other nodes that are sent all groups. */
    public List<FloodedPeer> floodedPeers() {
        return peers.stream()
                .flatMap(peer -> peer.subscription().flood().stream()
                        .map(reason -> new FloodedPeer(peer.name(), peer.nickName(), reason)))
                .toList();
    }

    /** Lists all groups: first those with subscribers on this node, and each kind by address. */
    public GroupListing all(List<Attachment> containers) {
        return list(
                Optional.empty(),
                group -> true,
                group -> status.local().members().containsKey(group),
                containers);
    }

    /** Lists one group with all its subscribers and nodes, and the groups that share its MAC address. */
    public GroupListing of(Group asked, List<Attachment> containers) {
        MacAddress mac = asked.mac();
        return list(Optional.of(asked), group -> group.mac().equals(mac), asked::equals, containers);
    }

    private GroupListing list(
            Optional<Group> asked, Predicate<Group> listed, Predicate<Group> first, List<Attachment> containers) {
        int named = asked.isPresent() ? Integer.MAX_VALUE : NAMED;
        Map<Group, Tally> tallies = new HashMap<>();
        asked.ifPresent(group -> tallies.put(group, new Tally()));
        status.local().members().keySet().stream().filter(listed).forEach(group -> tallies.put(group, new Tally()));
        boolean complete = true;
        for (Peer peer : peers) {
            for (Map.Entry<Group, Integer> joined : peer.subscription().groups().entrySet()) {
                if (!listed.test(joined.getKey())) {
                    continue;
                }
                Tally tally = tallies.size() < MAX_GROUPS
                        ? tallies.computeIfAbsent(joined.getKey(), group -> new Tally())
                        : tallies.get(joined.getKey());
                if (tally == null) {
                    complete = false;
                    continue;
                }
                tally.subscribers += joined.getValue();
                if (tally.nodeCount++ < named) {
                    tally.nodes.add(new SubscribedNode(peer.name(), peer.nickName(), joined.getValue()));
                }
            }
        }
        Map<MacAddress, Subscriber> known = subscribers(containers);
        List<Entry> entries = tallies.entrySet().stream()
                .sorted(Comparator.comparing((Map.Entry<Group, Tally> each) -> !first.test(each.getKey()))
                        .thenComparing(Map.Entry::getKey))
                .map(each -> entry(each.getKey(), each.getValue(), known, named))
                .toList();
        return new GroupListing(asked.map(Group::toString), status.kernelError(), entries, complete, flooded());
    }

    private Entry entry(Group group, Tally tally, Map<MacAddress, Subscriber> known, int named) {
        List<Subscriber> local = status.local().members().get(group).stream()
                .map(mac -> known.computeIfAbsent(mac, this::unattached))
                .sorted(Comparator.comparing(Subscriber::name).thenComparing(Subscriber::mac))
                .toList();
        return new Entry(
                group.toString(),
                tally.subscribers + local.size(),
                local.size(),
                local.stream().limit(named).toList(),
                tally.nodeCount,
                List.copyOf(tally.nodes));
    }

    private static Map<MacAddress, Subscriber> subscribers(List<Attachment> containers) {
        ContainerDirectory directory = ContainerDirectory.local(ContainerRuntime.NONE);
        Map<MacAddress, Subscriber> subscribers = new HashMap<>();
        for (Attachment container : containers) {
            LocalInterface local = LocalInterface.of(container);
            List<String> addresses = local.addresses().stream()
                    .sorted(Comparator.comparing((InetAddress address) -> address instanceof Inet6Address)
                            .thenComparing(InetAddresses::toAddrString))
                    .map(InetAddresses::toAddrString)
                    .toList();
            subscribers.put(
                    container.mac(),
                    new Subscriber(
                            directory.name(local),
                            container.pod().filter(pod -> !pod.name().isEmpty()).isPresent(),
                            container.mac().toString(),
                            addresses,
                            local.identifier(),
                            local.port()));
        }
        return subscribers;
    }

    /** The bridge, whose MAC address is the peer's name, or a machine behind one of its ports. */
    private Subscriber unattached(MacAddress mac) {
        String text = mac.toString();
        return new Subscriber(text.equals(router.name()) ? HOST : text, false, text, List.of(), "", "");
    }
}
