package io.fastdp.diagnostics.verify;

import com.google.common.collect.ClassToInstanceMap;
import com.google.common.collect.MutableClassToInstanceMap;
import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.controller.secondary.NodeRole;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.trace.DirectRouteSource;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the RPC requests of {@code fastdp verify}, which tests the connectivity between all nodes. The handler
 * creates a temporary test endpoint on this node and sends probes from it. It serves one run of the command at a time.
 * A run ends when the requesting node ends it, leaves the mesh, or sends no request for 40 seconds. Thread-safe.
 */
public final class VerifyRpcHandler implements Closeable {

    /** The longest time between two requests. A step takes less, even where many nodes share a CPU. */
    private static final Duration LEASE = Duration.ofSeconds(40);

    private static final Duration THROUGHPUT_DURATION = Duration.ofMillis(300);
    private static final int CONNECT_MILLIS = 2000;
    private static final int PING_MILLIS = 1000;
    private static final int MAX_TARGETS = 1000;

    private final NetlinkKernel kernel;
    private final AttachmentService network;
    private final Supplier<List<ExternalTarget>> externalTargets;
    private final Predicate<PeerName> isInMesh;
    private final DirectTargets direct;
    private final List<Supplier<Sections>> descriptions = new CopyOnWriteArrayList<>();
    private @Nullable Run running;

    /**
     * An address outside the container network to which the endpoint tries to connect.
     *
     * @param name the name shown to the operator
     * @param isHost whether any answer of the host suffices. Its firewall may allow none, not even to this node
     */
    public record ExternalTarget(String name, InetSocketAddress address, boolean isHost) {}

    /** What a feature keeps during one run. It is closed before the test endpoint. */
    public interface Part {
        void close();
    }

    /** Finds a feature's part of a run. */
    @FunctionalInterface
    public interface Parts<T extends Part> {
        /** Renews the lease of the run with this id. Fails if that run has ended. */
        T of(String run) throws IOException;
    }

    private static final class Run {
        private final String id;
        private final PeerName requester;
        private final ProbeEndpoint endpoint;
        private final ClassToInstanceMap<Part> parts = MutableClassToInstanceMap.create();
        private volatile long lastRequestNanos = System.nanoTime();

        Run(String number, PeerName asker, ProbeEndpoint endpoint) {
            this.id = number;
            this.requester = asker;
            this.endpoint = endpoint;
        }

        long leftMillis() {
            return LEASE.toMillis() - (System.nanoTime() - lastRequestNanos) / 1_000_000;
        }
    }

    /**
     * Creates the handler, and releases the address of an endpoint that an earlier agent left.
     *
     * @param externalTargets the external targets; only this node chooses them, so peers cannot make it connect to arbitrary
     *     addresses
     * @param isInMesh whether a peer is in the mesh
     * @param agent the status pages of this node's agent
     */
    public VerifyRpcHandler(
            NetlinkKernel kernel,
            AttachmentService network,
            Supplier<List<ExternalTarget>> externalTargets,
            Predicate<PeerName> isInMesh,
            StatusSource agent,
            DirectRouteSource directPaths) {
        this.kernel = kernel;
        this.direct = new DirectTargets(kernel, agent, directPaths);
        this.network = network;
        this.externalTargets = externalTargets;
        this.isInMesh = isInMesh;
        network.addresses().ifPresent(ProbeEndpoint::release);
    }

    /** Adds members to the description of each test endpoint. */
    public void describe(Supplier<Sections> members) {
        descriptions.add(members);
    }

    /**
     * Registers state that a feature keeps for each run.
     *
     * @param create gets the test endpoint's namespace and the run's number, at a run's first request for the part
     */
    public <T extends Part> Parts<T> part(Class<T> type, BiFunction<NetworkNamespace, Long, T> create) {
        return id -> {
            synchronized (this) {
                Run current = find(id);
                long number = run(id);
                return type.cast(
                        current.parts.computeIfAbsent(type, any -> create.apply(current.endpoint.namespace(), number)));
            }
        };
    }

    /** Call this after the features have added their parts. */
    public void registerWith(PeerRpc rpc) {
        rpc.register(VerifyRpc.BEGIN, (from, request) -> begin(request.run(), from));
        rpc.register(
                VerifyRpc.DIRECT,
                (from, request) -> direct(find(request.run()).endpoint, addresses(request.to()), request.peers()));
        rpc.register(VerifyRpc.TUNNEL, (from, request) -> {
            find(request.run()).endpoint.keepInTunnel();
            return new RpcKind.Empty();
        });
        rpc.register(VerifyRpc.PATHS, (from, request) -> paths(find(request.run()).endpoint, addresses(request.to())));
        rpc.register(VerifyRpc.HEARD, (from, request) -> heard(find(request.run()).endpoint));
        rpc.register(VerifyRpc.LOAD, (from, request) -> load(find(request.run()).endpoint, addresses(request.to())));
        rpc.register(VerifyRpc.LOSS_SEND, (from, request) -> {
            LossProbes.send(
                    addresses(request.to()), find(request.run()).endpoint.echoSocket()::sendNumbered);
            return new RpcKind.Empty();
        });
        rpc.register(
                VerifyRpc.LOSS_COUNT,
                (from, request) -> arrivals(find(request.run()).endpoint, addresses(request.to())));
        rpc.register(VerifyRpc.OUTSIDE, (from, request) -> outside(find(request.run()).endpoint));

        rpc.register(VerifyRpc.END, (from, request) -> {
            end(request.run());
            return new RpcKind.Empty();
        });
        rpc.refuseOtherSteps(VerifyRpc.KIND, "test");
    }

    private synchronized VerifyRpc.Endpoint begin(String number, PeerName asker)
            throws IOException, InterruptedException {
        Run current = running;
        if (current == null) {
            Run started = new Run(number, asker, ProbeEndpoint.open(network, run(number)));
            running = started;
            current = started;
            Threads.start("fastdp-verify-end", () -> await(started));
        } else if (!current.id.equals(number)) {
            throw new IOException("it is busy with a test started by " + current.requester + ", which ends within "
                    + LEASE.toSeconds() + " s of its last request");
        }
        return new VerifyRpc.Endpoint(
                current.endpoint.address().address().getHostAddress(),
                current.endpoint.ipv6Address().map(InetAddresses::toAddrString).orElse(""),
                current.endpoint.gateway().isPresent(),
                direct.isOn(),
                NodeRole.hasSecondary(kernel),
                descriptions.stream().map(Supplier::get).reduce(Sections.NONE, Sections::and));
    }

    private static long run(String number) throws IOException {
        try {
            return Long.parseUnsignedLong(number, 16);
        } catch (NumberFormatException e) {
            throw new IOException("the test id is invalid", e);
        }
    }

    private void await(Run started) {
        try {
            for (long left = started.leftMillis(); left > 0 && isWanted(started); left = started.leftMillis()) {
                Thread.sleep(Math.min(left, 1000));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        end(started.id);
    }

    private synchronized boolean isWanted(Run started) {
        return running == started && isInMesh.test(started.requester);
    }

    private synchronized void end(String number) {
        Run ended = running;
        if (ended != null && ended.id.equals(number)) {
            running = null;
            ended.parts.values().forEach(Part::close);
            ended.endpoint.close();
        }
    }

    private synchronized Run find(String number) throws IOException {
        Run found = running;
        if (found == null || !found.id.equals(number)) {
            throw new IOException("its part of the test has ended");
        }
        found.lastRequestNanos = System.nanoTime();
        return found;
    }

    private static List<InetAddress> addresses(String list) throws IOException {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            for (String text : list.split(" ", MAX_TARGETS)) {
                addresses.add(text.contains(":") ? InetAddresses.forString(text) : Cidr.parseAddress(text));
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("the endpoint addresses are invalid: " + e.getMessage(), e);
        }
        return addresses;
    }

    private static VerifyRpc.Heard heard(ProbeEndpoint endpoint) {
        return new VerifyRpc.Heard(Set.copyOf(endpoint.echoSocket().senders()));
    }

    private static VerifyRpc.Paths paths(ProbeEndpoint endpoint, List<InetAddress> targets)
            throws IOException, InterruptedException {
        return new VerifyRpc.Paths(endpoint.echoSocket().startProbing(targets).run(endpoint.mtu()));
    }

    private VerifyRpc.Direct direct(ProbeEndpoint endpoint, List<InetAddress> targets, String peers)
            throws IOException, InterruptedException {
        InetAddress source = targets.get(0) instanceof Inet6Address
                ? endpoint.ipv6Address().orElseThrow(() -> new IOException("its test endpoint has no IPv6 address"))
                : endpoint.address().address();
        return direct.await(source, targets, List.of(peers.split(" ", MAX_TARGETS)));
    }

    private static VerifyRpc.Arrivals arrivals(ProbeEndpoint endpoint, List<InetAddress> senders)
            throws IOException, InterruptedException {
        List<Integer> counts = endpoint.echoSocket().lossProbes().awaitCounts(senders);
        if (endpoint.namespace().call(ProtocolCounters::read).getOrDefault("UdpRcvbufErrors", 0L) > 0) {
            throw new IOException("its agent was too busy to count all probes");
        }
        return new VerifyRpc.Arrivals(counts);
    }

    private static VerifyRpc.Load load(ProbeEndpoint endpoint, List<InetAddress> targets) throws IOException {
        return new VerifyRpc.Load(endpoint.throughputSocket().measure(targets.get(0), THROUGHPUT_DURATION));
    }

    private VerifyRpc.Outside outside(ProbeEndpoint endpoint) throws IOException {
        List<VerifyRpc.Attempt> attempts = new ArrayList<>();
        if (endpoint.gateway().isPresent()) {
            for (ExternalTarget target : externalTargets.get()) {
                if (target.address().getAddress() instanceof Inet6Address
                        && endpoint.ipv6Address().isEmpty()) {
                    continue;
                }
                Optional<String> failure = endpoint.namespace().call(() -> reach(target));
                if (failure.isEmpty() || !target.isHost() || reach(target).isEmpty()) {
                    attempts.add(new VerifyRpc.Attempt(target.name(), failure.orElse("")));
                }
            }
        }
        return new VerifyRpc.Outside(attempts);
    }

    /** Returns why the target is unreachable from the calling thread's network namespace. */
    private static Optional<String> reach(ExternalTarget target) {
        Optional<String> failure = connect(target.address());
        try {
            boolean answersPing = failure.isPresent()
                    && target.isHost()
                    && target.address().getAddress().isReachable(PING_MILLIS);
            return answersPing ? Optional.empty() : failure;
        } catch (IOException e) {
            return failure;
        }
    }

    /** A refused connection proves that the address is reachable. */
    private static Optional<String> connect(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_MILLIS);
            return Optional.empty();
        } catch (SocketTimeoutException e) {
            return Optional.of("no answer");
        } catch (IOException e) {
            String why = String.valueOf(e.getMessage());
            return why.contains("refused") ? Optional.empty() : Optional.of(why);
        }
    }

    /** Ends the current run, if there is one. */
    @Override
    public synchronized void close() {
        if (running != null) {
            end(running.id);
        }
    }
}
