package io.fastdp.diagnostics.trace;

import com.google.common.base.Stopwatch;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.trace.EndpointResolver.Endpoint;
import io.fastdp.diagnostics.trace.StepCounters.Span;
import io.fastdp.diagnostics.trace.TraceContext.Owner;
import io.fastdp.diagnostics.trace.TraceContext.PathToPeer;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Implements {@code fastdp trace}: predicts a packet's path, sends a probe packet, and records where it is seen on this
 * node and on the destination's node. Confined to one thread.
 */
public final class Tracer {
    /** How long to wait for the probe and its reply. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    /**
     * The time that the other node gets to read its state, in addition to the time that this node took. Many rules or a
     * high load slow both down.
     */
    private static final Duration REMOTE_READ_TIME = Duration.ofSeconds(3);

    /** The first source port of probes. It is above the kernel's default range of ephemeral ports. */
    static final int FIRST_PORT = 61_000;

    private static final int PORTS = 4000;
    /** How often a trace is repeated after a path change. A brief failure causes two changes: to sleeve, and back. */
    private static final int REPEATS = 2;

    private final Agent agent;
    private final ContainerDirectory directory;
    private final HostResourceNames defaults;
    private final RandomGenerator random;

    /**
     * Creates a tracer.
     *
     * @param defaults the default device names, unless the agent reports others
     * @param random generates the probe's mark and source port
     */
    public Tracer(Agent agent, ContainerDirectory directory, HostResourceNames defaults, RandomGenerator random) {
        this.directory = directory;
        this.agent = agent;
        this.defaults = defaults;
        this.random = random;
    }

    /** A client for the local agent's HTTP API. */
    public interface Agent {
        /** A client whose calls all fail, for callers that only query the kernel. */
        Agent NONE = new Agent() {
            @Override
            public Reply get(String page) throws IOException {
                throw new IOException("no agent is queried");
            }

            @Override
            public PeerResponse request(String peer, String kind, Map<String, Object> arguments, Duration within)
                    throws IOException {
                throw new IOException("no agent is queried");
            }
        };

        /**
         * Sends a GET request and returns the response, whatever its status.
         *
         * @throws IOException if no agent responds
         */
        Reply get(String page) throws IOException;

        /** How many packets the agent's network policies have dropped on this node; empty if none is installed. */
        default Optional<Long> policyDrops() {
            return Optional.empty();
        }

        /**
         * Sends a request to another node through the agent, and waits for the response up to a timeout.
         *
         * @param peer the node's peer name
         * @param kind the request type
         * @throws IOException with a message for the operator, if no local agent responds or it did not send the
         *     request
         */
        PeerResponse request(String peer, String kind, Map<String, Object> arguments, Duration within)
                throws IOException;
    }

    /**
     * An HTTP response of the agent.
     *
     * @param status the HTTP status code
     */
    public record Reply(int status, String body) {}

    /**
     * The response of another node.
     *
     * @param refusal why the request failed, in one line; empty if it succeeded
     * @param fields the response's fields; their texts are untrusted and may contain any characters
     */
    public record PeerResponse(Optional<String> refusal, Map<String, Object> fields) {}

    /**
     * Traces a connection. Needs {@code CAP_NET_RAW} and {@code CAP_SYS_ADMIN}.
     *
     * @param source a name that the directory knows, an address or a network namespace; the same holds for {@code
     *     destination}
     * @param protocol the IP protocol number of TCP, UDP or ICMP
     * @param port 0 for ICMP
     * @throws CannotTraceException if an endpoint is unknown or ambiguous, or the source is not on this node
     */
    public Trace trace(String source, String destination, int protocol, int port) throws IOException {
        return trace(source, destination, protocol, port, REPEATS);
    }

    private Trace trace(String source, String destination, int protocol, int port, int repeats) throws IOException {
        Stopwatch reading = Stopwatch.createStarted();
        try (TraceContextReader reader = new TraceContextReader(agent, directory, defaults)) {
            Endpoint from = reader.ends().source(source, destination);
            Endpoint to = reader.ends().destination(destination, from);
            TracedConnection question = new TracedConnection(from.address(), to.address(), protocol, port);
            TraceContext context = reader.read(question, from, to, Optional.empty());
            ProbePacket probe = probe(question);
            // If the probe is predicted to be dropped, a short timeout is enough.
            StepCounters before = reader.counters(context, false);
            Duration timeout = PredictedPath.of(context).arrives() == Verdict.STOPS ? SHORT_TIMEOUT : TIMEOUT;
            Duration readTime = REMOTE_READ_TIME.plus(reading.elapsed());
            CompletableFuture<Optional<RemoteTrace>> remote =
                    CompletableFuture.supplyAsync(() -> requestRemoteTrace(context, probe, timeout, readTime));
            ObservedPath observed = ObservedPath.send(context, probe, timeout, remote::isDone);
            Optional<InetSocketAddress> chosen = observed.translated(question)
                    .filter(backend -> !backend.equals(context.target().address()));
            // A service may have chosen a different backend than the first.
            TraceContext read = chosen.isPresent() ? reader.read(question, from, to, chosen) : context;
            Optional<String> lost = from.pod().isPresent() ? observed.lostReplyDevice() : Optional.empty();
            TraceContext known = lost.isPresent() ? reader.withReplyOn(read, lost.get()) : read;
            Optional<RemoteTrace> remoteTrace =
                    chosen.isPresent() ? traceChosenBackend(known, readTime) : remote.join();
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
                    ends ? Optional.empty() : remoteTrace);
            boolean isOutdated =
                    repeats > 0 && !trace.agrees() && !isSamePath(read, reader.read(question, from, to, chosen));
            return isOutdated ? trace(source, destination, protocol, port, repeats - 1) : trace;
        }
    }

    /** Detects a switch between VXLAN and sleeve during the trace, which must not be blamed on a rule. */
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
                FIRST_PORT + random.nextInt(PORTS),
                question.port(),
                random.nextInt());
    }

    /**
     * Queries the node of a backend that the service chose only when the probe was sent. A second probe goes directly
     * to that backend, because the service might choose another one.
     */
    private Optional<RemoteTrace> traceChosenBackend(TraceContext context, Duration readTime) throws IOException {
        if (!leaves(context)) {
            return Optional.empty();
        }
        InetSocketAddress backend = context.target().address();
        ProbePacket probe = probe(new TracedConnection(
                context.question().source(),
                backend.getAddress(),
                context.question().protocol(),
                backend.getPort()));
        CompletableFuture<Optional<RemoteTrace>> remote =
                CompletableFuture.supplyAsync(() -> requestRemoteTrace(context, probe, TIMEOUT, readTime));
        ObservedPath.send(context, probe, TIMEOUT, remote::isDone);
        return remote.join();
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
        try {
            PeerResponse answer = agent.request(
                    context.agent().owner().map(Owner::name).orElse(""),
                    TraceRpcHandler.KIND,
                    TraceRpcHandler.arguments(context, probe, timeout),
                    timeout.plus(readTime));
            return Optional.of(
                    answer.refusal().isPresent()
                            ? RemoteTrace.failed(node, answer.refusal().get())
                            : RemoteTrace.read(node, answer.fields()));
        } catch (IOException e) {
            return Optional.of(RemoteTrace.failed(node, String.valueOf(e.getMessage())));
        }
    }
}
