package io.fastdp.mesh;

import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.ByteStream;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.connection.ConnectionMaker;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.Overlay;
import io.fastdp.mesh.connection.OverlayRefusedException;
import io.fastdp.mesh.connection.OverlaySetup;
import io.fastdp.mesh.connection.PeerConnection;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.mesh.wire.Features;
import io.fastdp.mesh.wire.Introduced;
import io.fastdp.mesh.wire.Introduction;
import io.fastdp.mesh.wire.IntroductionSettings;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.mesh.wire.ProtocolMessage;
import io.fastdp.mesh.wire.SessionKey;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages all mesh connections of this peer, from the handshake to teardown. It
 * chooses between duplicate connections to the same peer and enforces the connection limit. It marks a connection as
 * established once its overlay (the data plane) works. Confined to the mesh's event loop.
 */
final class ConnectionManager implements PeerConnection.Owner {
    /**
     * The maximum number of accepted streams that are still in the handshake; further ones are reset, to bound memory.
     */
    static final int MOST_WITHOUT_INTRODUCTION = 512;

    /**
     * An unreachable peer is admitted beyond the connection limit if no other peer has admitted it within this time.
     */
    private static final Duration SECOND_TRY = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(ConnectionManager.class);

    private final MeshConfig config;
    private final MeshScheduler scheduler;
    private final MeshEnvironment environment;
    private final Overlay overlay;
    private final Dependencies dependencies;
    private final Map<PeerConnection, Handshake> handshakes = new LinkedHashMap<>();
    private final Map<PeerConnection, MeshLink> introduced = new LinkedHashMap<>();
    private final Map<PeerName, MeshLink> added = new TreeMap<>();
    private final Tunnels tunnels = new Tunnels();
    private final DuplicateConnections duplicates;
    private final MeshPasswords passwords;
    /** When each unreachable peer was first rejected by the connection limit. */
    private final Map<PeerName, Duration> firstRejected = new HashMap<>();

    private final AtomicLong terminations = new AtomicLong();
    private final AtomicLong slowConsumers = new AtomicLong();
    private boolean stopped;

    /**
     * The parts of the mesh that this class uses.
     *
     * @param greet sends the initial messages on a connection whose ends compare states
     * @param dialler receives the outcomes of dialled connections
     * @param changed runs when the status of a connection changes
     */
    record Dependencies(
            TopologyManager peers,
            GossipRouter channels,
            Consumer<MeshLink> greet,
            Dialler dialler,
            Consumer<MeshEvent> events,
            Runnable changed) {}

    private record Handshake(Features ours, ConnectionAttempt attempt) {}

    ConnectionManager(
            MeshConfig config,
            MeshScheduler scheduler,
            MeshEnvironment environment,
            Overlay overlay,
            Dependencies dependencies) {
        this.config = config;
        this.scheduler = scheduler;
        this.environment = environment;
        this.overlay = overlay;
        this.passwords = new MeshPasswords(config.security().password());
        this.dependencies = dependencies;
        this.duplicates = new DuplicateConnections(config.identity().id(), dependencies.dialler());
    }

    /** Connections that ended, those to ourselves not counted; from any thread. */
    long terminations() {
        return terminations.get();
    }

    /** Connections closed because the remote did not take our messages; from any thread. */
    long slowConsumers() {
        return slowConsumers.get();
    }

    Optional<MeshLink> to(PeerName neighbour) {
        return Optional.ofNullable(added.get(neighbour));
    }

    MeshPasswords passwords() {
        return passwords;
    }

    Collection<MeshLink> added() {
        return added.values();
    }

    /** Every peer that a connection in any state leads to. */
    Set<PeerName> referredTo() {
        Set<PeerName> names = new HashSet<>(added.keySet());
        introduced.values().forEach(link -> names.add(link.remote().name()));
        return names;
    }

    /** Includes a connection that is being replaced, whose reset may overtake the end of the new handshake. */
    List<ConnectionMaker.Live> live() {
        Stream<MeshLink> replaced = handshakes.values().stream().flatMap(each -> each.attempt().replaces().stream());
        return Stream.concat(added.values().stream(), replaced.filter(MeshLink::hasEnded))
                .map(link -> new ConnectionMaker.Live(
                        link.remote().name(),
                        link.connection().remoteAddress(),
                        link.connection().outbound()))
                .toList();
    }

    void useTunnels(Subnet range) {
        tunnels.use(range);
    }

    /** Describes the connections in tunnels again if their endpoints have changed. */
    void setTunnels(Collection<MeshTunnel> all) {
        tunnels.set(all);
        Set<ConnectionSummary> described =
                new HashSet<>(dependencies.peers().topology().self().connections());
        added.values().stream()
                .filter(MeshLink::isTunnelled)
                .map(tunnels::describe)
                .filter(connection -> !described.contains(connection))
                .toList()
                .forEach(dependencies.peers()::connectionAdded);
    }

    void stop() {
        stopped = true;
        List.copyOf(introduced.keySet()).forEach(connection -> connection.close(CloseReason.LOCAL, "mesh closed"));
        List.copyOf(handshakes.keySet()).forEach(connection -> connection.close(CloseReason.LOCAL, "mesh closed"));
    }

    void accepted(ByteStream stream) {
        long pendingInbound = handshakes.keySet().stream()
                .filter(connection -> !connection.outbound())
                .count();
        if (stopped || pendingInbound >= MOST_WITHOUT_INTRODUCTION) {
            stream.reset();
            return;
        }
        log.info("->[{}] connection accepted", Addresses.text(stream.remote()));
        open(stream, new ConnectionAttempt(false, true, passwords.newestFirst(), Optional.empty(), (code, text) -> {
            if (code == ConnectionFailure.PASSWORD) {
                dependencies.dialler().refusedPassword(stream.remote().getAddress());
            }
        }));
    }

    void open(ByteStream stream, ConnectionAttempt attempt) {
        if (stopped) {
            stream.reset();
            return;
        }
        boolean outbound = attempt.outbound();
        boolean isTunnelled = tunnels.carry(stream.local(), stream.remote());
        if (isTunnelled) {
            stream.shortenTimeout();
        }
        Map<String, String> extra = new HashMap<>(config.extraFeatures());
        extra.put(MeshLink.ADDRESSES, MeshLink.addresses(stream.local(), stream.remote()));
        attempt.replaces().ifPresent(old -> extra.put(MeshLink.REPLACES, Long.toUnsignedString(old.connectionUid())));
        boolean trusted = !isTunnelled
                && config.security().trustedSubnets().stream()
                        .anyMatch(subnet -> subnet.contains(stream.remote().getAddress()));
        Features ours = Features.of(
                dependencies.peers().selfSummary(), environment.random().nextLong(), trusted, overlay.feature(), extra);
        IntroductionSettings settings =
                new IntroductionSettings(outbound, config.versions(), passwords.oldest(), ours, environment.keys());
        PeerConnection connection =
                new PeerConnection(stream, outbound, scheduler, Introduction.of(settings, attempt.passwords()), this);
        handshakes.put(connection, new Handshake(ours, attempt));
        connection.start();
    }

    @Override
    public void onIntroduced(PeerConnection connection, Introduced outcome) {
        if (passwords.closeIfRemoved(connection)) {
            return;
        }
        Handshake handshake = handshakes.remove(connection);
        if (handshake == null) {
            return;
        }
        MeshLink link = new MeshLink(
                connection,
                new MeshLink.Introduction(
                        config.identity().name(),
                        handshake.ours(),
                        outcome.features(),
                        outcome.version(),
                        tunnels.carry(connection.localAddress(), connection.remoteAddress())),
                scheduler,
                this::onEstablished);
        introduced.put(connection, link);
        log.info("{}: connection ready; using protocol version {}", link, outcome.version());
        if (register(link, handshake) && prepare(link, outcome.sessionKey())) {
            add(link);
        }
    }

    /** Registers the remote; returns false if that ended the connection. */
    private boolean register(MeshLink link, Handshake handshake) {
        PeerSummary remote = link.theirs().peer();
        MeshConfig.Identity self = config.identity();
        if (remote.name().equals(self.name())) {
            boolean ourselves = remote.uid().equals(self.uid());
            String text = ourselves
                    ? "cannot connect to ourself"
                    : "local \"" + self.id() + "\" and remote \"" + remote.id() + "\" peer names collision";
            if (link.connection().outbound()) {
                dependencies.dialler().neverAgain(link.connection().remoteAddress(), text);
            }
            ConnectionFailure failure = ourselves ? ConnectionFailure.SELF : ConnectionFailure.NAME_COLLISION;
            link.connection().close(CloseReason.ERROR, failure, text);
            return false;
        }
        if (remote.name().isUnknown()) {
            link.connection().close(CloseReason.ERROR, "remote has the reserved peer name " + remote.name());
            return false;
        }
        if (!handshake.attempt().mayBeUnknown()
                && dependencies.peers().topology().peer(remote.name()).isEmpty()
                && !dependencies.dialler().admission().isMember(remote.name())) {
            String address = Addresses.text(link.connection().remoteAddress());
            link.connection().close(CloseReason.ERROR, "unknown peer " + remote.id() + " at " + address);
            return false;
        }
        dependencies.peers().met(remote);
        return true;
    }

    private boolean prepare(MeshLink link, Optional<SessionKey> key) {
        PeerConnection connection = link.connection();
        OverlaySetup setup = new OverlaySetup(
                link.remote(),
                link.theirs().peer().shortId(),
                connection.localAddress(),
                connection.remoteAddress(),
                connection.outbound(),
                link.connectionUid(),
                key.filter(_ -> !link.trusted()),
                link.theirs().entries(),
                link);
        try {
            link.overlay(overlay.prepare(setup));
            return true;
        } catch (OverlayRefusedException e) {
            connection.close(CloseReason.ERROR, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void add(MeshLink link) {
        PeerName name = link.remote().name();
        PeerSummary remote = link.theirs().peer();
        boolean reachable = dependencies.peers().routes().reaches(name);
        boolean restarted = isRestarted(remote);
        MeshLink existing = added.get(name);
        // The listener of the events so far may have closed the mesh, and this link with it.
        if ((existing != null && !duplicates.keepsNew(link, existing)) || stopped) {
            return;
        }
        int limit = config.connectionLimit();
        if (limit > 0 && added.size() >= limit && (reachable || isFirstTry(name))) {
            link.connection()
                    .close(
                            CloseReason.ERROR,
                            ConnectionFailure.CONNECTION_LIMIT,
                            "Connection limit reached (" + limit + ")");
            return;
        }
        PeerConnection connection = link.connection();
        firstRejected.remove(name);
        added.put(name, link);
        passwords.added(link);
        link.state(MeshLink.State.ADDED);
        dependencies.peers().connectionAdded(tunnels.describe(link));
        if (link.compares()) {
            dependencies.greet().accept(link);
        }
        if (!reachable || restarted) {
            dependencies.channels().sendComplete(link);
        }
        log.info("{}: connection added{}", link, restarted ? " (restarted peer)" : reachable ? "" : " (new peer)");
        if (connection.outbound()) {
            dependencies.dialler().connected(connection.remoteAddress(), name);
        }
        dependencies
                .events()
                .accept(new MeshEvent.ConnectionAdded(
                        link.remote(), link.connectionUid(), connection.outbound(), restarted));
        dependencies.changed().run();
        link.confirmOverlay();
    }

    private boolean isFirstTry(PeerName peer) {
        if (firstRejected.size() >= Topology.MOST_PEERS) {
            firstRejected.clear();
        }
        Duration now = scheduler.uptime();
        return now.minus(firstRejected.computeIfAbsent(peer, first -> now)).compareTo(SECOND_TRY) < 0;
    }

    private boolean isRestarted(PeerSummary remote) {
        return dependencies
                .peers()
                .topology()
                .peer(remote.name())
                .map(PeerDescription::summary)
                .filter(known -> !known.uid().isNone() && !known.uid().equals(remote.uid()))
                .isPresent();
    }

    private void onEstablished(MeshLink link) {
        if (link.state() != MeshLink.State.ADDED) {
            return;
        }
        link.state(MeshLink.State.ESTABLISHED);
        log.info("{}: connection fully established", link);
        dependencies.peers().connectionEstablished(link.remote().name());
        dependencies.events().accept(new MeshEvent.ConnectionEstablished(link.remote(), link.connectionUid()));
        dependencies.changed().run();
    }

    @Override
    public void onMessage(PeerConnection connection, ProtocolMessage message) throws ProtocolException {
        MeshLink link = introduced.get(connection);
        if (link == null) {
            return;
        }
        switch (message) {
            case ProtocolMessage.Gossip gossip -> dependencies.channels().onGossip(link, gossip);
            case ProtocolMessage.GossipUnicast unicast ->
                dependencies.channels().onUnicast(link, unicast);
            case ProtocolMessage.GossipBroadcast broadcast ->
                dependencies.channels().onBroadcast(link, broadcast);
            case ProtocolMessage.Unknown unknown ->
                log.debug("{}: ignoring message with unknown tag {}", link, unknown.tag());
            default -> link.control(message);
        }
    }

    @Override
    public void onDrained(PeerConnection connection) {
        MeshLink link = introduced.get(connection);
        if (link != null) {
            link.flush();
        }
    }

    @Override
    public void onEnd(PeerConnection connection, CloseReason reason, String text) {
        if (connection.wasSlowConsumer()) {
            slowConsumers.incrementAndGet();
        }
        MeshLink link = introduced.remove(connection);
        if (link == null) {
            endHandshake(connection, reason, text);
        } else {
            endLink(link, reason, text);
        }
        dependencies.changed().run();
    }

    private void endHandshake(PeerConnection connection, CloseReason reason, String text) {
        Handshake handshake = handshakes.remove(connection);
        if (handshake == null || reason == CloseReason.LOCAL) {
            return;
        }
        log.info(
                "->[{}] connection shutting down due to error during handshake: {}",
                Addresses.text(connection.remoteAddress()),
                text);
        handshake.attempt().onFailure().accept(connection.failure(), text);
        if (handshake.attempt().replaces().filter(MeshLink::hasEnded).isPresent()) {
            dependencies.dialler().failed(connection.remoteAddress(), connection.failure(), text);
        }
    }

    private void endLink(MeshLink link, CloseReason reason, String text) {
        PeerConnection connection = link.connection();
        PeerId remote = link.remote();
        boolean wasAdded = link.state() != MeshLink.State.INTRODUCED;
        boolean toOurselves = remote.name().equals(config.identity().name())
                && link.theirs().peer().uid().equals(config.identity().uid());
        link.state(MeshLink.State.ENDED);
        if (!toOurselves) {
            terminations.incrementAndGet();
        }
        if (reason != CloseReason.LOCAL) {
            log.info("{}: connection shutting down due to error: {}", link, text);
        }
        // First, so that the target is dialled again even if the overlay throws.
        if (connection.outbound()) {
            notifyDialler(link, wasAdded, reason, text);
        }
        if (wasAdded) {
            log.info("{}: connection deleted", link);
            added.remove(remote.name());
            passwords.removed(link);
            dependencies.peers().connectionRemoved(remote.name());
        } else {
            dependencies.peers().collect();
        }
        link.stopOverlay(reason);
        if (wasAdded) {
            dependencies.events().accept(new MeshEvent.ConnectionClosed(remote, link.connectionUid(), reason, text));
        }
    }

    private void notifyDialler(MeshLink link, boolean wasAdded, CloseReason reason, String text) {
        InetSocketAddress address = link.connection().remoteAddress();
        if (reason == CloseReason.DUPLICATE) {
            dependencies.dialler().duplicate(address, link.remote().name(), text);
        } else if (wasAdded) {
            dependencies.dialler().ended(address, link.connection().failure(), text);
        } else {
            dependencies.dialler().failed(address, link.connection().failure(), text);
        }
    }
}
