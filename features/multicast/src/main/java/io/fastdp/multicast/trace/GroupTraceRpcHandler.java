package io.fastdp.multicast.trace;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.firewall.table.MulticastBlocks;
import io.fastdp.multicast.snoop.ProcNet;
import io.fastdp.multicast.trace.NodeMembers.Member;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.PacketTap;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Handles the requests of {@code fastdp trace} for a multicast group. The step "view" returns this agent's {@link
 * GroupView}. The step "members" returns the {@link NodeMembers}, for which it waits for the probe. It reveals
 * nothing about other packets. Stateless; blocks for a few seconds at most.
 *
 * @param bridge the name of the container bridge
 * @param docker gives containers their names
 * @param views returns what this agent knows about a group
 */
public record GroupTraceRpcHandler(
        NetlinkKernel kernel, String bridge, ContainerRuntime docker, Function<InetAddress, GroupView> views) {
    private static final String KIND = "trace-group";
    static final RpcKind<ViewRequest, GroupView> VIEW =
            RpcKind.ofStep(KIND, "view", ViewRequest.class, GroupView.class);
    static final RpcKind<MembersRequest, NodeMembers> MEMBERS =
            RpcKind.ofStep(KIND, "members", MembersRequest.class, NodeMembers.class);

    /** How long a node with subscribers waits for the probe. */
    static final Duration CAPTURE_TIME = Duration.ofSeconds(2);

    /** How long another node does, which shows whether it is spared. The sender repeats the probe in this time. */
    private static final Duration SHORT_CAPTURE_TIME = Duration.ofMillis(500);

    private static final int POLL_MILLIS = 50;

    /**
     * A member that waits for the probe.
     *
     * @param passage where the probe is passed to it; empty if it has joined on another interface
     */
    private record Joined(Member member, Optional<Passage> passage) {
        Member after(Set<Passage> seen) {
            return passage.filter(seen::contains).isPresent() ? member.asDelivered() : member;
        }
    }

    /** One direction of a device of the host. */
    private record Passage(LinkIndex link, boolean outgoing) {}

    /** What a network namespace's tables say about the group. */
    private record Tables(List<String> joinedOn, boolean listens) {
        static Tables read(InetAddress group, int port) throws IOException {
            List<String> joinedOn = ProcNet.CURRENT.joinedOn(group);
            return new Tables(joinedOn, joinedOn.isEmpty() || port == 0 || ProcNet.CURRENT.hasUdpPort(port));
        }
    }

    record ViewRequest(String group) implements JsonRecord {}

    /**
     * @param mark the probe's mark in hexadecimal
     * @param network the sender's isolated subnet, or "" if it is in none; empty without {@code --isolate-subnets}
     * @param sender the sender's MAC address
     */
    record MembersRequest(String group, String mark, int port, Optional<String> network, Optional<String> sender)
            implements JsonRecord {
        GroupProbe probe() throws IOException {
            InetAddress address = GroupProbe.groupOf(group);
            if (!mark.matches("[0-9a-f]{1,16}")) {
                throw new IOException("the request does not describe a probe packet");
            }
            return new GroupProbe(address, Long.parseUnsignedLong(mark, 16));
        }
    }

    public void registerWith(PeerRpc rpc) {
        rpc.register(VIEW, (requester, request) -> views.apply(GroupProbe.groupOf(request.group())));
        rpc.register(MEMBERS, (requester, request) -> members(request));
        rpc.refuseOtherSteps(KIND, "trace");
    }

    private NodeMembers members(MembersRequest request) throws IOException {
        GroupProbe probe = request.probe();
        int port = request.port();
        Optional<String> network = request.network();
        List<Joined> joined = new ArrayList<>();
        List<Joined> isolated = new ArrayList<>();
        boolean blocksSender;
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            List<ContainerDevice> pods = ContainerDevice.search(route, bridge);
            blocksSender = blocksSender(route, pods, request.sender());
            joined.addAll(containers(route, pods, probe.group(), port));
            host(route, probe.group(), port).ifPresent(joined::add);
            for (Joined each : joined) {
                if (network.isPresent()
                        && each.passage().isPresent()
                        && !networkAt(route, each.passage().get()).equals(network.get())) {
                    isolated.add(each);
                }
            }
        }
        joined.removeAll(isolated);
        List<Passage> expected =
                joined.stream().flatMap(each -> each.passage().stream()).toList();
        Set<Passage> seen = capture(probe, expected);
        List<Member> members = joined.stream().map(each -> each.after(seen)).toList();
        return NodeMembers.of(!seen.isEmpty(), members)
                .withIsolated(isolated.size())
                .withBlockedSender(blocksSender);
    }

    private boolean blocksSender(RouteNetlink route, List<ContainerDevice> pods, Optional<String> mac)
            throws IOException {
        for (ContainerDevice pod : pods) {
            if (mac.equals(Optional.of(pod.mac().toString()))) {
                return route.links()
                        .get(pod.port())
                        .map(Link::index)
                        .filter(MulticastBlocks.SENDERS.read(kernel))
                        .isPresent();
            }
        }
        return false;
    }

    private static String networkAt(RouteNetlink route, Passage passage) throws IOException {
        return route.links()
                .get(passage.link())
                .flatMap(IsolatedSubnets::memberBehind)
                .map(address -> address.network().toString())
                .orElse("");
    }

    private List<Joined> containers(RouteNetlink route, List<ContainerDevice> pods, InetAddress group, int port)
            throws IOException {
        ContainerDirectory names = ContainerDirectory.local(docker);
        Predicate<LinkIndex> isBlocked = MulticastBlocks.RECEIVERS.read(kernel);
        List<Joined> joined = new ArrayList<>();
        for (ContainerDevice pod : pods) {
            Tables tables = tables(pod, group, port);
            boolean isSubscriber = tables.joinedOn().contains(pod.device());
            boolean hasOtherSubscriber = pods.stream()
                    .anyMatch(other -> other.namespace().equals(pod.namespace())
                            && tables.joinedOn().contains(other.device()));
            if (isSubscriber || (!tables.joinedOn().isEmpty() && !hasOtherSubscriber)) {
                Member member = Member.of(
                        names.name(LocalInterface.of(pod)),
                        pod.mac().toString(),
                        pod.device(),
                        isSubscriber ? pod.device() : tables.joinedOn().get(0),
                        tables.listens());
                Optional<Link> link = isSubscriber ? route.links().get(pod.port()) : Optional.empty();
                joined.add(new Joined(
                        link.map(Link::index).filter(isBlocked).isPresent() ? member.asBlocked() : member,
                        link.map(it -> new Passage(it.index(), true))));
            }
        }
        return joined;
    }

    private static Tables tables(ContainerDevice pod, InetAddress group, int port) throws IOException {
        try {
            return pod.call(() -> Tables.read(group, port));
        } catch (NetlinkException e) {
            if (e.is(Errno.ENOENT, Errno.ESRCH)) {
                return new Tables(List.of(), true); // the container has just ended
            }
            throw e;
        }
    }

    /** The host is a subscriber if it has joined the group on the bridge, and has an address of its family there. */
    private Optional<Joined> host(RouteNetlink route, InetAddress group, int port) throws IOException {
        Optional<Link> link = route.links().get(bridge);
        Tables tables = Tables.read(group, port);
        if (link.isEmpty()
                || !tables.joinedOn().contains(bridge)
                || route.addresses().of(link.get().index()).stream()
                        .noneMatch(each -> each.prefix().address().getClass() == group.getClass())) {
            return Optional.empty();
        }
        return Optional.of(new Joined(
                Member.of("the host", link.get().mac().toString(), bridge, bridge, tables.listens()),
                Optional.of(new Passage(link.get().index(), false))));
    }

    /** Returns where the probe was seen, as soon as it has passed all expected devices in either direction. */
    private static Set<Passage> capture(GroupProbe probe, List<Passage> expected) throws IOException {
        Set<Passage> seen = new HashSet<>();
        Duration limit = expected.isEmpty() ? SHORT_CAPTURE_TIME : CAPTURE_TIME;
        long start = System.nanoTime();
        try (PacketTap tap = probe.openTap();
                PacketPoll poll = PacketPoll.open(tap)) {
            while (!hasPassed(expected, seen) && System.nanoTime() - start < limit.toNanos()) {
                poll.await(POLL_MILLIS);
                for (PacketTap.Packet packet : tap.receive()) {
                    if (probe.tagOf(packet).isPresent()) {
                        seen.add(new Passage(packet.link(), packet.outgoing()));
                    }
                }
            }
        }
        return seen;
    }

    /** The opposite direction counts too, because a member that sends the probe itself is not passed a copy. */
    private static boolean hasPassed(List<Passage> expected, Set<Passage> seen) {
        return !seen.isEmpty()
                && expected.stream()
                        .allMatch(each ->
                                seen.contains(each) || seen.contains(new Passage(each.link(), !each.outgoing())));
    }
}
