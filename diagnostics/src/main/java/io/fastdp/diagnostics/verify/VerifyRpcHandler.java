package io.fastdp.diagnostics.verify;

import com.google.common.net.InetAddresses;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.Json;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.secondary.NodeRole;
import io.fastdp.diagnostics.multicast.GroupView;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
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
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the RPC requests of {@code fastdp verify}, which tests the connectivity between all nodes. The handler
 * creates a temporary test endpoint on this node and sends probes from it. It serves one run of the command at a time.
 * A run ends when the requesting node ends it, leaves the mesh, or sends no request for 40 seconds. Thread-safe.
 *
 * <p>Each request has the id of the run, {@code run}, and a {@code step}: {@code begin}, {@code direct} (wait for direct
 * routing), {@code tunnel} (keep all further packets in the tunnel), {@code paths} (probe other endpoints), {@code heard} (list the senders of probes), {@code load} (measure throughput), {@code outside} (connect
 * to external targets), one of the {@link MulticastSteps}, or {@code end}.
 */
public final class VerifyRpcHandler implements RpcHandler, Closeable {
    /** The kind of RPC request. */
    public static final String KIND = "verify";

    /** The longest time between two requests. A step takes less, even where many nodes share a CPU. */
    private static final Duration LEASE = Duration.ofSeconds(40);

    private static final Duration THROUGHPUT_DURATION = Duration.ofMillis(300);
    private static final int CONNECT_MILLIS = 2000;
    private static final int MAX_TARGETS = 1000;
    /** The agent's multicast settings are the same for every group. */
    private static final InetAddress ALL_HOSTS = InetAddresses.forString("224.0.0.1");

    private final AttachmentService network;
    private final Supplier<List<ExternalTarget>> externalTargets;
    private final Predicate<PeerName> isInMesh;
    private final DirectTargets direct;
    private final PeerName self;
    private final Function<InetAddress, GroupView> groups;
    private @Nullable Run running;

    /**
     * An address outside the container network to which the endpoint tries to connect.
     *
     * @param name the name shown to the operator
     */
    public record ExternalTarget(String name, InetSocketAddress address) {}

    private static final class Run {
        private final String id;
        private final PeerName requester;
        private final ProbeEndpoint endpoint;
        private final MulticastSteps multicast;
        private volatile long lastRequestNanos = System.nanoTime();

        Run(String number, PeerName asker, ProbeEndpoint endpoint, MulticastSteps multicast) {
            this.id = number;
            this.requester = asker;
            this.endpoint = endpoint;
            this.multicast = multicast;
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
     * @param self this node's peer name
     * @param groups returns what the agent knows about a multicast group
     */
    public VerifyRpcHandler(
            AttachmentService network,
            Supplier<List<ExternalTarget>> externalTargets,
            Predicate<PeerName> isInMesh,
            ReportReader.Pages agent,
            PeerName self,
            Function<InetAddress, GroupView> groups) {
        this.self = self;
        this.groups = groups;
        this.direct = new DirectTargets(agent);
        this.network = network;
        this.externalTargets = externalTargets;
        this.isInMesh = isInMesh;
        network.addresses().ifPresent(ProbeEndpoint::release);
    }

    @Override
    public Map<String, Object> handle(PeerName requester, Map<String, Object> arguments)
            throws IOException, InterruptedException {
        String number = Json.text(arguments, "run");
        String step = Json.text(arguments, "step");
        if (step.equals("begin")) {
            return begin(number, requester);
        }
        if (step.equals("end")) {
            end(number);
            return Map.of();
        }
        Run run = find(number);
        ProbeEndpoint endpoint = run.endpoint;
        return switch (step) {
            case MulticastSteps.JOIN, MulticastSteps.SEND, MulticastSteps.COUNT ->
                run.multicast.handle(step, arguments);
            case "paths" -> paths(endpoint, addresses(arguments));
            case "direct" -> direct(endpoint, addresses(arguments), Json.text(arguments, "peers"));
            case "tunnel" -> {
                endpoint.keepInTunnel();
                yield Map.of();
            }
            case "load" -> load(endpoint, addresses(arguments));
            case "outside" -> outside(endpoint);
            case "heard" ->
                VerifyResponses.ofSenders(List.copyOf(endpoint.echoSocket().senders()));
            default -> throw new IOException("its version of fastdp does not support the test step '" + step + "'");
        };
    }

    private synchronized Map<String, Object> begin(String number, PeerName asker)
            throws IOException, InterruptedException {
        Run other = running;
        if (other != null && !other.id.equals(number)) {
            throw new IOException("it is busy with a test started by " + other.requester + ", which ends within "
                    + LEASE.toSeconds() + " s of its last request");
        }
        Run current = other;
        if (current == null) {
            ProbeEndpoint endpoint = ProbeEndpoint.open(network, run(number));
            current = new Run(
                    number,
                    asker,
                    endpoint,
                    new MulticastSteps(endpoint.namespace(), run(number), self.toString(), groups));
            running = current;
            watch(current);
        }
        GroupView settings = groups.apply(ALL_HOSTS);
        return new VerifyResponses.Endpoint(
                        current.endpoint.address().address().getHostAddress(),
                        current.endpoint
                                .ipv6Address()
                                .map(InetAddresses::toAddrString)
                                .orElse(""),
                        current.endpoint.gateway().isPresent(),
                        direct.isOn(),
                        NodeRole.hasSecondary(NetlinkKernel.host()),
                        Optional.of(new VerifyResponses.Multicast(settings.isAllowed(), settings.isSnooping())))
                .fields();
    }

    private static long run(String number) throws IOException {
        try {
            return Long.parseUnsignedLong(number, 16);
        } catch (NumberFormatException e) {
            throw new IOException("the test id is invalid", e);
        }
    }

    private void watch(Run started) {
        Threads.start("fastdp-verify-end", () -> await(started));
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
            ended.multicast.close();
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

    private static List<InetAddress> addresses(Map<String, Object> arguments) throws IOException {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            for (String text : Json.text(arguments, "to").split(" ", MAX_TARGETS)) {
                addresses.add(text.contains(":") ? InetAddresses.forString(text) : Cidr.parseAddress(text));
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("the endpoint addresses are invalid: " + e.getMessage(), e);
        }
        return addresses;
    }

    private static Map<String, Object> paths(ProbeEndpoint endpoint, List<InetAddress> targets)
            throws IOException, InterruptedException {
        return VerifyResponses.ofPaths(
                endpoint.echoSocket().startProbing(targets).run(endpoint.mtu()));
    }

    private Map<String, Object> direct(ProbeEndpoint endpoint, List<InetAddress> targets, String peers)
            throws IOException, InterruptedException {
        InetAddress source = targets.get(0) instanceof Inet6Address
                ? endpoint.ipv6Address().orElseThrow(() -> new IOException("its test endpoint has no IPv6 address"))
                : endpoint.address().address();
        return direct.await(source, targets, List.of(peers.split(" ", MAX_TARGETS)))
                .fields();
    }

    private static Map<String, Object> load(ProbeEndpoint endpoint, List<InetAddress> targets) throws IOException {
        return VerifyResponses.ofMegabits(endpoint.throughputSocket().measure(targets.get(0), THROUGHPUT_DURATION));
    }

    private Map<String, Object> outside(ProbeEndpoint endpoint) throws IOException {
        List<VerifyResponses.Attempt> attempts = new ArrayList<>();
        if (endpoint.gateway().isPresent()) {
            for (ExternalTarget target : externalTargets.get()) {
                if (target.address().getAddress() instanceof Inet6Address
                        && endpoint.ipv6Address().isEmpty()) {
                    continue;
                }
                attempts.add(new VerifyResponses.Attempt(
                        target.name(), connect(endpoint, target).orElse("")));
            }
        }
        return VerifyResponses.ofAttempts(attempts);
    }

    /** Returns why the target is unreachable; a refused connection proves that it is reachable. */
    private static Optional<String> connect(ProbeEndpoint endpoint, ExternalTarget target) throws IOException {
        return endpoint.namespace().call(() -> {
            try (Socket socket = new Socket()) {
                socket.connect(target.address(), CONNECT_MILLIS);
                return Optional.empty();
            } catch (SocketTimeoutException e) {
                return Optional.of("no answer");
            } catch (IOException e) {
                String why = String.valueOf(e.getMessage());
                return why.contains("refused") ? Optional.empty() : Optional.of(why);
            }
        });
    }

    /** Ends the current run, if there is one. */
    @Override
    public void close() {
        Run last;
        synchronized (this) {
            last = running;
        }
        if (last != null) {
            end(last.id);
        }
    }
}
