package io.fastdp.mesh;

import io.fastdp.mesh.connection.ByteStream;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.MeshTransport;
import io.fastdp.mesh.connection.Overlay;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.topology.DescriptionChange;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.wire.Password;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and wires together the components of a {@link Mesh}, such as its connection manager, topology and gossip
 * router. It runs them on one event loop thread, called the mesh loop. No other thread accesses them.
 */
final class MeshLoop implements MeshTransport.Acceptor {
    private static final Logger log = LoggerFactory.getLogger(MeshLoop.class);

    private final MeshConfig config;
    private final MeshEnvironment environment;
    private final List<Consumer<MeshEvent>> listeners = new CopyOnWriteArrayList<>();
    private final Consumer<MeshEvent> events = this::publish;
    private final MeshScheduler scheduler;
    private final TopologyManager peers;
    private final GossipRouter channels;
    private final ConnectionManager links;
    private final MeshStatusBuilder board;
    private final CoalescedTask posting;
    private final Dialler dialler;
    private final LanDiscovery lan;
    private final ConnectionRenewal renewal;
    private final GossipChannel topologyChannel;
    private final TopologyDeltaGossiper changes;

    /** Empty if this peer is not to compare states: it then relays the channel unread. */
    private final Optional<GossipChannel> changesChannel;

    private Admission admission = Admission.OPEN;
    private boolean stopped;

    MeshLoop(
            MeshConfig given,
            MeshTransport transport,
            MeshEnvironment environment,
            Overlay overlay,
            Consumer<MeshEvent> listener) {
        Map<String, String> features = new HashMap<>(given.extraFeatures());
        features.putIfAbsent(MeshConfig.COMPARES_STATES, MeshConfig.COMPARING);
        this.config = given.withExtraFeatures(features);
        this.environment = environment;
        listeners.add(guarded(listener));
        this.scheduler = transport.scheduler();
        this.board = new MeshStatusBuilder(config, scheduler);
        this.posting = new CoalescedTask(scheduler, Duration.ZERO, this::postStatus);
        PeerName self = config.identity().name();
        TopologyManager.Dependencies forPeers = new TopologyManager.Dependencies(
                this::referredTo, this::announce, this::broadcast, this::sendDescription, this::routesChanged, events);
        this.peers = new TopologyManager(selfSummary(), scheduler, environment.random(), forPeers);
        this.channels = new GossipRouter(self, scheduler, environment.random(), peers, this::linkTo);
        this.dialler = new Dialler(
                config,
                transport,
                environment,
                new Dialler.Dependencies(peers, this::links, () -> admission, posting::request, events));
        this.links = new ConnectionManager(
                config,
                scheduler,
                environment,
                overlay,
                new ConnectionManager.Dependencies(peers, channels, this::greet, dialler, events, posting::request));
        this.lan = new LanDiscovery(config, transport, peers, links, channels, dialler::setLanAddresses);
        this.renewal = new ConnectionRenewal(transport, links, channels);
        listeners.add(0, renewal::onEvent);
        this.topologyChannel = channels.add(TopologyManager.CHANNEL, peers);
        this.changes = new TopologyDeltaGossiper(peers, this::unicastChange);
        this.changesChannel = MeshConfig.comparesStates(features)
                ? Optional.of(channels.add(TopologyDeltaGossiper.CHANNEL, changes))
                : Optional.empty();
    }

    private ConnectionManager links() {
        return links;
    }

    private Set<PeerName> referredTo() {
        return links.referredTo();
    }

    private Optional<MeshLink> linkTo(PeerName neighbour) {
        return links.to(neighbour);
    }

    private void announce(GossipData data) {
        topologyChannel.gossip(data);
    }

    private void broadcast(DescriptionChange change) {
        changesChannel.ifPresent(channel -> channel.broadcast(TopologyDeltaGossiper.own(change)));
    }

    private void unicastChange(PeerName destination, byte[] payload) {
        changesChannel.ifPresent(channel -> channel.unicast(destination, payload));
    }

    private void sendDescription(PeerName neighbour, GossipData whole, DescriptionChange change) {
        linkTo(neighbour).ifPresent(link -> {
            link.gossip(TopologyManager.CHANNEL, whole);
            if (link.compares()) {
                link.gossip(TopologyDeltaGossiper.CHANNEL, TopologyDeltaGossiper.own(change));
            }
        });
    }

    private void greet(MeshLink link) {
        peers.broadcastsChanges(link.theirs().peer());
        link.gossip(
                TopologyDeltaGossiper.CHANNEL, changes.greeting(link.theirs().peer()));
        channels.comparisons().greet(link);
    }

    private PeerSummary selfSummary() {
        MeshConfig.Identity identity = config.identity();
        ShortId shortId = identity.shortId()
                .orElseGet(() -> ShortId.of(environment.random().nextInt(ShortId.COUNT)));
        return new PeerSummary(identity.name(), identity.nickName(), identity.uid(), 0, Optional.of(shortId));
    }

    /**
     * Catches exceptions of the listener, which would otherwise close the connection whose message caused the event.
     */
    private static Consumer<MeshEvent> guarded(Consumer<MeshEvent> listener) {
        return event -> {
            try {
                listener.accept(event);
            } catch (RuntimeException bug) {
                log.error("the listener failed on {}", event, bug);
            }
        };
    }

    private void publish(MeshEvent event) {
        listeners.forEach(listener -> listener.accept(event));
    }

    /** From any thread. */
    void addListener(Consumer<MeshEvent> listener) {
        // The first listener stays last, so that it finds the channels up to date with the event.
        listeners.add(0, guarded(listener));
    }

    GossipRouter channels() {
        return channels;
    }

    MeshView view() {
        return peers.view();
    }

    MeshStatus status(int port) {
        return board.read(
                peers.view(),
                port,
                new MeshStatus.Counters(links.terminations(), links.slowConsumers(), channels.droppedUnicasts()));
    }

    List<ConnectionDetails> connections() {
        return board.connections();
    }

    Map<PeerName, InetAddress> lastAddresses() {
        return board.lastAddresses();
    }

    /** Begins to dial and to gossip. */
    void begin(int port) {
        dialler.listensOn(port);
        lan.listensOn(port);
        channels.start();
    }

    List<String> connectOnRequest(DirectPeerResolver.Resolved direct, boolean replace) {
        if (!stopped) {
            dialler.connectOnRequest(direct.peers(), replace);
        }
        return direct.errors();
    }

    List<String> connectWhenKnown(DirectPeerResolver.Resolved direct) {
        if (!stopped) {
            dialler.connect(direct.peers(), false);
            dialler.connectWhenKnown(direct.unknown());
        }
        return direct.invalid();
    }

    List<String> forget(Collection<String> given) {
        return stopped ? List.of() : dialler.forget(given);
    }

    void admissionChanged() {
        dialler.evaluateSoon();
    }

    void restrictTo(Admission next) {
        admission = next;
    }

    void useTunnels(Subnet range) {
        links.useTunnels(range);
    }

    void setTunnels(Collection<MeshTunnel> tunnels) {
        if (!stopped) {
            links.setTunnels(tunnels);
            dialler.setTunnels(tunnels);
        }
    }

    void setPasswords(List<Password> oldestFirst) {
        if (!stopped && !links.passwords().accepts(oldestFirst)) {
            renewal.setPasswords(oldestFirst);
            dialler.networkChanged();
        }
    }

    Map<PeerName, Password> passwordsInUse() {
        return links.passwords().used();
    }

    NatView natView() {
        return lan.view();
    }

    void networkChanged() {
        dialler.networkChanged();
    }

    void stop() {
        if (stopped) {
            return;
        }
        stopped = true;
        dialler.stop();
        lan.stop();
        channels.stop();
        links.stop();
        peers.stop();
    }

    private void routesChanged() {
        channels.comparisons().onRoutesChanged();
        dialler.evaluateSoon();
        lan.onRoutesChanged();
        posting.request();
    }

    private void postStatus() {
        board.post(links.added(), dialler);
    }

    @Override
    public boolean admits(InetAddress source) {
        boolean isAdmitted = admission.admits(source);
        if (!isAdmitted) {
            admission.onRefused(source);
        }
        return isAdmitted;
    }

    @Override
    public void onAccepted(ByteStream stream) {
        links.accepted(stream);
    }

    @Override
    public void onListenFailed(String text) {
        if (!stopped) {
            events.accept(new MeshEvent.Fatal(text));
        }
    }
}
