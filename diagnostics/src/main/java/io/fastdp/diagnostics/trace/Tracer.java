package io.fastdp.diagnostics.trace;

import com.google.common.base.Stopwatch;
import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.GuestReport;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.trace.EndpointResolver.Endpoint;
import io.fastdp.diagnostics.trace.StepCounters.Span;
import io.fastdp.diagnostics.trace.TraceContext.Owner;
import io.fastdp.diagnostics.trace.TraceContext.PathToPeer;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Implements {@code fastdp trace}: predicts a packet's path, sends a probe packet, and records where it is seen on this
 * node and on the destination's node. Confined to one thread.
 *
 * @param defaults the default device names, unless the agent reports others
 * @param random generates the probe's mark and source port
 */
public record Tracer(
        NetlinkKernel kernel,
        Agent agent,
        ContainerDirectory directory,
        HostResourceNames defaults,
        RandomGenerator random) {
    /** How long to wait for the probe and its reply. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    /**
     * The time that the other node gets to read its state, in addition to the time that this node took. Many rules or a
     * high load slow both down.
     */
    private static final Duration REMOTE_READ_TIME = Duration.ofSeconds(3);

    /** How often a trace is repeated after a path change. A brief failure causes two changes: to sleeve, and back. */
    private static final int REPEATS = 2;

    private static final CompletableFuture<Optional<RemoteTrace>> NO_REMOTE =
            CompletableFuture.completedFuture(Optional.empty());

    /** Fails with a message for the operator unless this process may send a probe. */
    public static void requirePrivilege() throws IOException {
        if (!NetAdminCapability.isGiven()) {
            throw new IOException("run it as root: it sends a packet from the network namespace of the source");
        }
    }

    /** A client for the local agent's HTTP API. */
    public interface Agent {
        /** A client whose calls all fail, for callers that only query the kernel. */
        Agent NONE = page -> {
            throw new IOException("no agent is queried");
        };

        /**
         * Sends a GET request and returns the response, whatever its status.
         *
         * @throws IOException if no agent responds
         */
        HttpReply get(String page) throws IOException;

        /** How many packets the agent's network policies have dropped on this node; empty if none is installed. */
        default Optional<Long> policyDrops() {
            return Optional.empty();
        }

        /** Tells which packets this node routes without a tunnel. */
        default DirectRouteSource directPaths() {
            return DirectRouteSource.NONE;
        }

        /** Returns the client for requests to other nodes. */
        default RpcClient peers() {
            return (kind, arguments, nodes, within) -> {
                throw new IOException("no agent is queried");
            };
        }
    }

    /**
     * Traces a connection. Needs {@code CAP_NET_RAW} and {@code CAP_SYS_ADMIN}.
     *
     * @param source a name that the directory knows, an address or a network namespace; the same holds for {@code
     *     destination}. An address outside this host and the network stands for an {@link OutsideClient}
     * @param protocol the IP protocol number of TCP, UDP or ICMP
     * @param port 0 for ICMP
     * @throws CannotTraceException if an endpoint is unknown or ambiguous, or the source is not on this node
     */
    public Trace trace(String source, String destination, int protocol, int port) throws IOException {
        return trace(source, destination, protocol, port, REPEATS, Stopwatch.createStarted());
    }

    /** @param reading runs since this node began to read its state, which for a DNS query was in the enclosing trace */
    private Trace trace(String source, String destination, int protocol, int port, int repeats, Stopwatch reading)
            throws IOException {
        try (TraceContextReader reader = new TraceContextReader(kernel, agent, directory, defaults)) {
            Endpoint named = reader.sourceOrOutsideClient(source, destination);
            NameStep.Result lookup =
                    reader.destination(destination, named, server -> traceQuery(source, server, reading));
            Endpoint to = lookup.destination();
            Endpoint from = reader.withRoutedAddress(named, to);
            TracedConnection question = new TracedConnection(from.address(), to.address(), protocol, port);
            TraceContext context = reader.read(question, from, to, Optional.empty());
            ProbePacket probe = probe(question);
            StepCounters before = reader.counters(context, false);
            ProbeLossReader losses = new ProbeLossReader(kernel, directory, context);
            // If the probe is predicted to be dropped, a short timeout is enough.
            Duration timeout = PredictedPath.of(context).arrives() == Verdict.STOPS ? SHORT_TIMEOUT : TIMEOUT;
            Duration readTime = REMOTE_READ_TIME.plus(reading.elapsed());
            Attempt first = send(context, probe, timeout, readTime);
            Optional<InetSocketAddress> chosen = first.observed()
                    .translated(question)
                    .filter(backend -> !backend.equals(context.target().address()));
            // A service may have chosen a different backend than the first.
            TraceContext read = chosen.isPresent() ? reader.read(question, from, to, chosen) : context;
            boolean isTunnelled = leavesDirectRoute(read, first.observed());
            TraceContext sent =
                    isTunnelled ? read.with(DirectRoute.tunnel("the host masquerades it", DirectRoute.MAX_TTL)) : read;
            Attempt attempt =
                    chosen.isPresent() || isTunnelled ? traceBackend(sent, probe, first.observed(), readTime) : first;
            ObservedPath observed = attempt.observed();
            TraceContext known = withLostReply(reader, sent, observed);
            Optional<RemoteTrace> remoteTrace = attempt.remote().join();
            boolean hasResult = remoteTrace.filter(RemoteTrace::hasResult).isPresent();
            PredictedPath predicted = PredictedPath.of(hasResult ? known.withoutRemotePolicies() : known);
            // The other node's result is irrelevant if the probe stops before it.
            boolean ends = predicted.arrives() == Verdict.STOPS
                    && remoteTrace.filter(RemoteTrace::arrived).isEmpty();
            StepCounters after = reader.counters(known, predicted.isCountedByRules());
            Trace trace = new Trace(
                    to.name(),
                    known,
                    predicted,
                    observed,
                    new Span(before, after),
                    ends ? Optional.empty() : remoteTrace,
                    reader.agent().fixedPods(from.address(), known.target().ip()),
                    guestAt(reader, known),
                    reader.agent().unreachableNode(known),
                    losses.read(known, observed)
                            .plus(remoteTrace.map(RemoteTrace::losses).orElse(ProbeLosses.NONE)),
                    List.of());
            requireServicePort(reader, trace, lookup.isService());
            boolean isOutdated =
                    repeats > 0 && !trace.agrees() && !isSamePath(read, reader.read(question, from, to, chosen));
            return isOutdated
                    ? trace(source, destination, protocol, port, repeats - 1, Stopwatch.createStarted())
                    : trace.with(Obstacles.of(lookup, trace, reader, kernel));
        }
    }

    private Trace traceQuery(String source, InetAddress nameServer, Stopwatch reading) throws IOException {
        String server = InetAddresses.toAddrString(nameServer);
        return trace(source, server, IpProtocols.UDP, ContainerResolver.DNS_PORT, 0, reading);
    }

    /** Whether the host has masqueraded a probe, which therefore takes the tunnel. */
    private static boolean leavesDirectRoute(TraceContext context, ObservedPath observed) {
        return observed.isMasqueraded(context.question())
                && context.direct().leg().stream().anyMatch(leg -> !leg.evenIfMasqueraded());
    }

    private static Optional<GuestReport> guestAt(TraceContextReader reader, TraceContext context) {
        return reader.agent()
                .report()
                .flatMap(AgentReport::guests)
                .flatMap(guests ->
                        context.destinationMac().map(MacAddress::toString).map(guests::about));
    }

    /** A Service answers only on its ports, so the loss of any other probe says nothing about the network. */
    private static void requireServicePort(TraceContextReader reader, Trace trace, boolean isNamedAsService)
            throws CannotTraceException {
        TracedConnection question = trace.context().question();
        if (!trace.isReached()
                && !trace.context().isForService()
                && (isNamedAsService || reader.agent().isService(question.source(), question.destination()))) {
            String what = trace.destinationName() + " is in a Service range, but this node has no rule for "
                    + question.portText() + " there";
            throw question.protocol() == IpProtocols.ICMP
                    ? new CannotTraceException(what + ": give a port of the Service, as in 'tcp 80'")
                    : new CannotTraceException(new Obstacle(
                            Obstacle.Stage.SERVICE,
                            what,
                            "check that the Service exists and has that port, and that kube-proxy runs on this node"));
        }
    }

    /** Detects a switch between VXLAN, sleeve and direct routing during the trace, which must not be blamed on a rule. */
    private static boolean isSamePath(TraceContext before, TraceContext after) {
        return before.agent().connection().equals(after.agent().connection())
                && before.agent().relays().equals(after.agent().relays())
                && PredictedPath.of(before)
                        .places()
                        .equals(PredictedPath.of(after).places());
    }

    private ProbePacket probe(TracedConnection question) {
        return new ProbePacket(
                question.source(),
                question.destination(),
                question.protocol(),
                ProbePacket.FIRST_PORT + random.nextInt(ProbePacket.PORTS),
                question.port(),
                random.nextInt());
    }

    /** Where a probe was seen on this node, and the result of the destination's node. */
    private record Attempt(ObservedPath observed, CompletableFuture<Optional<RemoteTrace>> remote) {}

    private Attempt send(TraceContext context, ProbePacket probe, Duration timeout, Duration readTime)
            throws IOException {
        CompletableFuture<Optional<RemoteTrace>> remote = CompletableFuture.supplyAsync(
                () -> requestRemoteTrace(context, probe, timeout, readTime),
                work -> Threads.start("fastdp-trace", work));
        return new Attempt(ObservedPath.send(kernel, context, probe, timeout, remote::isDone), remote);
    }

    /**
     * Sends a second probe straight to the backend that a service has chosen, because the service might choose another
     * one next time. An outside client cannot reach a backend directly, so its probe is repeated instead. Conntrack keeps
     * the choice unless the first probe was reset.
     */
    private Attempt traceBackend(TraceContext context, ProbePacket sent, ObservedPath first, Duration readTime)
            throws IOException {
        if (!leaves(context)) {
            return new Attempt(first, NO_REMOTE);
        }
        if (context.source().outside().isPresent()) {
            Attempt again = send(context, sent, TIMEOUT, readTime);
            boolean isSameBackend =
                    again.observed().translated(context.question()).equals(first.translated(context.question()));
            return isSameBackend ? again : new Attempt(first.withEncryptedOf(again.observed()), NO_REMOTE);
        }
        ProbePacket probe = probe(context.question().to(context.target().address()));
        Attempt second = send(context, probe, TIMEOUT, readTime);
        // The first capture did not know the backend's node, by whose address encrypted packets are recognised.
        return new Attempt(first.withEncryptedOf(second.observed()), second.remote());
    }

    /** Adds the facts about a reply that arrived on this host but did not reach the source pod. */
    private static TraceContext withLostReply(TraceContextReader reader, TraceContext context, ObservedPath observed)
            throws IOException {
        Optional<String> lost = context.source().pod().isPresent() ? observed.lostReplyDevice() : Optional.empty();
        return lost.isPresent() ? reader.withReplyOn(context, lost.get()) : context;
    }

    private static boolean leaves(TraceContext context) {
        return context.agent().connection().filter(PathToPeer::established).isPresent()
                && context.target().pod().isEmpty();
    }

    /** Queries the destination's node, if that is another node and it is connected. */
    private Optional<RemoteTrace> requestRemoteTrace(
            TraceContext context, ProbePacket probe, Duration timeout, Duration readTime) {
        if (!leaves(context)) {
            return Optional.empty();
        }
        String node = context.agent().ownerName();
        boolean isLate = false;
        try {
            String peer = context.agent().owner().map(Owner::name).orElse("");
            TraceRequest request = TraceRequest.of(context, probe, timeout);
            RpcReply<TraceResponse> reply =
                    agent.peers().requestOne(TraceRpcHandler.KIND, request, peer, timeout.plus(readTime));
            isLate = reply.isLate();
            return Optional.of(reply.answerOrThrow().toTrace(node));
        } catch (IOException e) {
            return Optional.of(RemoteTrace.failed(node, String.valueOf(e.getMessage()), isLate));
        }
    }
}
