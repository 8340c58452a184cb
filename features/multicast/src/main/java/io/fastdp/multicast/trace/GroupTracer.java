package io.fastdp.multicast.trace;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.trace.LocalSource;
import io.fastdp.diagnostics.trace.Tracer;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.multicast.trace.GroupTrace.Node;
import io.fastdp.multicast.trace.GroupTraceRpcHandler.MembersRequest;
import io.fastdp.multicast.trace.GroupTraceRpcHandler.ViewRequest;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.random.RandomGenerator;

/**
 * Implements {@code fastdp trace} for a multicast group. It sends probes from the source's fastdp interface, whatever the
 * source's routing table says, so that one trace shows a wrong route and the faults behind it. Meanwhile every node
 * reports its subscribers, and whether a probe reached them. Confined to one thread.
 */
public record GroupTracer(Tracer.Agent agent, RandomGenerator random) {
    /** The port of the discard service (RFC 863). The subscribers' programs do not see a probe to it. */
    private static final int DISCARD_PORT = 9;

    private static final Duration RESEND_INTERVAL = Duration.ofMillis(200);
    /** The time that a node gets to read its containers' memberships. */
    private static final Duration READ_TIME = Duration.ofSeconds(5);

    private static final int RECEIVE_BYTES = 4096;

    /**
     * Traces a group. Needs {@code CAP_SYS_ADMIN}.
     *
     * @param port the UDP port of the probe; 0 for one that disturbs no program
     */
    public GroupTrace trace(LocalSource source, InetAddress group, int port) throws IOException {
        try (NetworkNamespace namespace = source.interfaces().isEmpty()
                        ? NetworkNamespace.current()
                        : NetworkNamespace.ofPath(source.interfaces().get(0).namespace());
                RouteNetlink route = RouteNetlink.open(namespace.kernel())) {
            GroupSender sender = GroupSender.read(route, source, group);
            InetAddress any = IpAddresses.of(new byte[group.getAddress().length]);
            try (UdpSocket socket = namespace.call(() -> UdpSocket.open(any, 0, RECEIVE_BYTES))) {
                if (sender.canSend()) {
                    socket.sendMulticastBy(
                            GroupSender.link(route, sender.device()).index());
                }
                return trace(sender, socket, new GroupProbe(group, random.nextLong()), port);
            }
        }
    }

    private GroupTrace trace(GroupSender sender, UdpSocket socket, GroupProbe probe, int port) throws IOException {
        String group = InetAddresses.toAddrString(probe.group());
        RouterReport router;
        IsolatedSubnets subnets;
        GroupView view;
        try {
            AgentReport report = ReportReader.parse(agent.get(ReportReader.PATH).body());
            router = report.router();
            subnets = report.isolatedSubnets();
            view = agent.peers()
                    .requestOne(GroupTraceRpcHandler.VIEW, new ViewRequest(group), router.name(), READ_TIME)
                    .answerOrThrow();
        } catch (IOException e) {
            return GroupTrace.withoutAgent(
                    probe.group(), port, sender, LogMessageFormatter.singleLine(String.valueOf(e.getMessage())));
        }
        Optional<String> network = subnets.range()
                .map(range -> subnets.networkOf(MacAddress.parse(sender.mac()))
                        .map(Cidr::toString)
                        .orElse(""));
        CompletableFuture<List<RpcReply<NodeMembers>>> replies = requestMembers(
                new MembersRequest(group, Long.toHexString(probe.mark()), port, network, Optional.of(sender.mac())));
        CountDownLatch done = new CountDownLatch(1);
        var _ = replies.whenComplete((result, failure) -> done.countDown());
        Optional<Errno> error = Optional.empty();
        do {
            if (sender.canSend()) {
                error = probe.send(socket, port == 0 ? DISCARD_PORT : port, 0);
            }
        } while (!Uninterruptibles.awaitUninterruptibly(done, RESEND_INTERVAL));
        try {
            List<Node> nodes = nodes(router, replies.join());
            return new GroupTrace(
                    probe.group(), port, sender, error.map(Errno::toString), Optional.empty(), view, nodes);
        } catch (CompletionException e) {
            throw e.getCause() instanceof UncheckedIOException cause ? cause.getCause() : new IOException(e.getCause());
        }
    }

    private CompletableFuture<List<RpcReply<NodeMembers>>> requestMembers(MembersRequest request) {
        Duration timeout = GroupTraceRpcHandler.CAPTURE_TIME.plus(READ_TIME);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return agent.peers().request(GroupTraceRpcHandler.MEMBERS, request, RpcClient.ALL, timeout);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                work -> Threads.start("fastdp-trace", work));
    }

    /** A node's own broadcasts follow its unicast routes, because one breadth-first search yields both. */
    static List<Node> nodes(RouterReport router, List<RpcReply<NodeMembers>> replies) {
        Map<String, String> nextHops = router.nextHops();
        List<Node> nodes = new ArrayList<>();
        for (RpcReply<NodeMembers> reply : replies) {
            boolean isSelf = reply.peer().equals(router.name());
            Optional<String> via = isSelf ? Optional.empty() : Optional.ofNullable(nextHops.get(reply.peer()));
            Optional<ConnectionReport> connection = via.flatMap(router::connectionTo);
            Optional<NodeMembers> members = Optional.empty();
            String trouble = "";
            try {
                members = Optional.of(reply.answerOrThrow());
            } catch (IOException e) {
                trouble = String.valueOf(e.getMessage());
            }
            nodes.add(new Node(
                    reply.peer(),
                    reply.node(),
                    isSelf,
                    via,
                    connection.flatMap(ConnectionReport::overlay).equals(Optional.of("sleeve")),
                    connection.filter(ConnectionReport::encrypted).isPresent(),
                    members,
                    trouble));
        }
        router.heldPeers().stream()
                .map(RouterReport.HeldPeer::name)
                .filter(peer -> replies.stream().noneMatch(reply -> reply.peer().equals(peer)))
                .sorted()
                .forEach(peer -> nodes.add(new Node(
                        peer,
                        peer,
                        false,
                        Optional.empty(),
                        false,
                        false,
                        Optional.empty(),
                        "its agent is not connected")));
        return nodes;
    }
}
