package io.fastdp.mesh;

import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.MeshTransport;
import io.fastdp.mesh.connection.Overlay;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Password;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the local peer of the mesh, the network of TCP connections over which nodes exchange their topology and other
 * state by gossip. It manages the connections, tracks the other peers, and offers gossip channels (named topics). It
 * speaks versions 1 and 2 of the mesh protocol.
 *
 * <p>Thread-safe. All state belongs to one event loop thread, the mesh loop, and every method hands its work to that
 * loop. The event listener, the {@link Overlay} and the {@link Gossiper}s are called on the loop and must not block.
 */
public final class Mesh implements AutoCloseable {
    private final MeshConfig config;
    private final MeshTransport transport;
    private final DirectPeerResolver directPeers;
    private final MeshLoop loop;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** Set while a call of {@link #networkChanged} waits for the loop, so that a flood of them needs no memory. */
    private final AtomicBoolean networkChanged = new AtomicBoolean();

    private volatile int port;
    private final CountDownLatch unblock = new CountDownLatch(1);
    private volatile boolean processEnds;

    private Mesh(
            MeshConfig config,
            MeshTransport transport,
            MeshEnvironment environment,
            Overlay overlay,
            Consumer<MeshEvent> listener) {
        this.config = config;
        this.transport = transport;
        this.directPeers = new DirectPeerResolver(environment.resolver());
        this.loop = new MeshLoop(config, transport, environment, overlay, listener);
        this.port = config.port();
    }

    /**
     * Creates a mesh, to be started with {@link #start}. It owns the transport.
     *
     * @param listener gets every event, on the mesh loop
     */
    public static Mesh create(
            MeshConfig config, MeshTransport transport, Overlay overlay, Consumer<MeshEvent> listener) {
        return new Mesh(config, transport, MeshEnvironment.host(), overlay, listener);
    }

    /** Creates a mesh whose random numbers, keys and resolver are given, for tests. */
    public static Mesh create(
            MeshConfig config,
            MeshTransport transport,
            MeshEnvironment environment,
            Overlay overlay,
            Consumer<MeshEvent> listener) {
        return new Mesh(config, transport, environment, overlay, listener);
    }

    /** Adds a gossip channel. All channels are added before {@link #start}. */
    public GossipChannel channel(String name, Gossiper gossiper) {
        return loop.channels().add(name, gossiper);
    }

    /**
     * Adds a listener for a gossip channel that follows connections or routes; before {@link #start}. It gets each event
     * on the mesh loop, before the listener that was given to {@link #create}.
     */
    public void addListener(Consumer<MeshEvent> listener) {
        loop.addListener(listener);
    }

    /** Lets only the hosts connect that this object admits, instead of all; before {@link #start}. */
    public void restrictTo(Admission admission) {
        transport.scheduler().execute(() -> loop.restrictTo(admission));
    }

    /** Runs tasks and timers on the mesh loop, where a {@link Gossiper} can use its state without locking. */
    public MeshScheduler scheduler() {
        return transport.scheduler();
    }

    /**
     * Listens, and begins to gossip. Not to be called on the mesh loop.
     *
     * @throws IOException the address cannot be used; the message names it
     */
    public void start() throws IOException {
        int bound = transport
                .listen(new InetSocketAddress(config.hostOrAny(), config.port()), loop)
                .getPort();
        port = bound;
        transport.scheduler().execute(() -> loop.begin(bound));
    }

    /**
     * Adds direct peers ({@code host[:port]}) and dials them; after {@link #start}. Names are resolved once, off the
     * loop.
     *
     * @param replace forget the direct peers given before
     * @return one line for each peer that cannot be used; the others are added all the same. Completes on the mesh loop
     */
    public CompletionStage<List<String>> connect(Collection<String> peers, boolean replace) {
        return whenResolved(peers, resolved -> loop.connectOnRequest(resolved, replace));
    }

    /**
     * Like {@link #connect} without replacing, for the peers that an agent starts with: a name without an address is
     * looked up until it has one, because name servers may start later than hosts.
     *
     * @return one line for each that can never be used. Completes on the mesh loop
     */
    public CompletionStage<List<String>> connectWhenKnown(Collection<String> peers) {
        return whenResolved(peers, loop::connectWhenKnown);
    }

    private CompletionStage<List<String>> whenResolved(
            Collection<String> peers, Function<DirectPeerResolver.Resolved, List<String>> onLoop) {
        CompletableFuture<List<String>> errors = new CompletableFuture<>();
        directPeers
                .resolve(List.copyOf(peers))
                .thenAccept(resolved -> scheduler().execute(() -> errors.complete(onLoop.apply(resolved))));
        return errors;
    }

    /**
     * The reason why a text cannot be a peer; empty if it has the form {@code host[:port]}, whether or not the host
     * exists.
     */
    public static Optional<String> faultOf(String peer) {
        return DirectPeerResolver.faultOf(peer);
    }

    /** The name or address in {@code host[:port]}, without brackets. */
    public static String hostOf(String peer) {
        return DirectPeerResolver.HostPort.of(peer).host();
    }

    /**
     * Stops dialling these direct peers and members. One without a port matches every port. Live connections stay.
     *
     * @return those that match nothing. Completes on the mesh loop
     */
    public CompletionStage<List<String>> forget(Collection<String> peers) {
        List<String> given = List.copyOf(peers);
        return CompletableFuture.supplyAsync(() -> loop.forget(given), transport.scheduler()::execute);
    }

    /** Reports that the {@link Admission} may now give other answers; after {@link #start}. */
    public void admissionChanged() {
        transport.scheduler().execute(loop::admissionChanged);
    }

    /**
     * Reports a change of the host's network after which failed dials and name look-ups may succeed. They are retried
     * at once, and their backoff starts over. Calls are coalesced and rate-limited, so one for each event does no harm.
     */
    public void networkChanged() {
        if (networkChanged.compareAndSet(false, true)) {
            transport.scheduler().execute(() -> {
                networkChanged.set(false);
                loop.networkChanged();
            });
        }
    }

    /**
     * Declares that the addresses of a range lead through encrypted tunnels; before {@link #start}. A connection between
     * two such addresses replaces any other to the same peer, is never trusted, and times out sooner.
     */
    public void useTunnels(Subnet range) {
        transport.scheduler().execute(() -> loop.useTunnels(range));
    }

    /** Replaces the tunnels that the application has; after {@link #start}. They are dialled at this peer's own port. */
    public void setTunnels(Collection<MeshTunnel> tunnels) {
        List<MeshTunnel> all = List.copyOf(tunnels);
        transport.scheduler().execute(() -> loop.setTunnels(all));
    }

    /**
     * Replaces the passwords of a mesh that was created with one. With two, connections move to the second as soon as both
     * ends have it. Connections with any other password are closed.
     *
     * @return completes on the mesh loop, when those connections have ended
     */
    public CompletionStage<Void> setPasswords(List<Password> oldestFirst) {
        List<Password> all = oldestFirst.stream().distinct().toList();
        if (config.security().password().isEmpty() || all.isEmpty() || all.size() > 2) {
            throw new IllegalArgumentException("only an encrypted mesh has passwords, and it has one or two");
        }
        return CompletableFuture.runAsync(() -> loop.setPasswords(all), transport.scheduler()::execute);
    }

    /** The password of the connection to each neighbour, as a live view. */
    public Map<PeerName, Password> passwordsInUse() {
        return loop.passwordsInUse();
    }

    /** The address from which this peer would dial a host; empty without a route. */
    public Optional<InetAddress> sourceFor(InetAddress destination) {
        return config.host().filter(host -> !host.isAnyLocalAddress()).or(() -> transport.sourceFor(destination));
    }

    /** What is known about a NAT router in front of this peer. */
    public NatView natView() {
        return loop.natView();
    }

    /** The newest view. */
    public MeshView view() {
        return loop.view();
    }

    /** The state for status pages. */
    public MeshStatus status() {
        return loop.status(port);
    }

    /** The connections of {@link #status}, each with its failure code. */
    public List<ConnectionDetails> connections() {
        return loop.connections();
    }

    /** The remote address of the last connection to each peer, also to peers that have left the mesh since the start. */
    public Map<PeerName, InetAddress> lastAddresses() {
        return loop.lastAddresses();
    }

    /** The TCP port we listen on; after {@link #start} the real one. */
    public int port() {
        return port;
    }

    int surrogates() {
        return loop.channels().surrogates();
    }

    /**
     * Lets {@link #close} keep the connections open until the process ends, which must be soon. Other peers may drop
     * the routes to this peer's containers when the connections close, so closing them early would interrupt traffic.
     */
    public void processEnds() {
        processEnds = true;
    }

    /** Resets all connections and stops the loop; after {@link #processEnds} only a second call does. Bounded in time. */
    @Override
    public void close() {
        boolean first = closed.compareAndSet(false, true);
        if (first && processEnds) {
            // Blocks the loop, so that it handles no event, not even the end of a connection.
            transport.scheduler().execute(() -> blockUntil(unblock));
            return;
        }
        unblock.countDown();
        if (first || processEnds) {
            if (transport.scheduler().inLoop()) {
                loop.stop();
            } else {
                transport.scheduler().execute(loop::stop);
            }
            transport.close();
        }
    }

    private static void blockUntil(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
