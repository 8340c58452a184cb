package io.fastdp.controller.overlay;

import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.path.ConnectionEncryption;
import io.fastdp.controller.forwarding.path.EspKey;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.KeyLimits;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.SleeveState;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.connection.Overlay;
import io.fastdp.mesh.connection.OverlayConnection;
import io.fastdp.mesh.connection.OverlayLink;
import io.fastdp.mesh.connection.OverlayRefusedException;
import io.fastdp.mesh.connection.OverlaySetup;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.mesh.wire.ProtocolMessage;
import io.fastdp.sleeve.forwarder.SleeveConnections;
import io.fastdp.sleeve.forwarder.SleeveSetup;
import io.fastdp.sleeve.path.ControlMessage;
import io.fastdp.sleeve.path.UdpAddress;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Negotiates which overlays each mesh connection can use, and passes on their control messages. There are two: {@code
 * fastdp} is VXLAN in the kernel, and {@code sleeve} is the user-space fallback. This class forwards no frames; {@link
 * io.fastdp.controller.forwarding.path.NeighbourPaths#nextHop} decides which of the agreed overlays carries them.
 *
 * <p>Each connection gets a numeric handle. Events to the agent's main loop carry it, and the agent's replies use it to
 * name the connection. The mesh calls this class on its own thread; the methods that send replies may be called by any
 * thread.
 */
public final class OverlaySwitch implements Overlay {
    static final int HEARTBEAT_ACK = 0;
    static final int INIT_SA_REMOTE = 1;

    /**
     * An extension of fastdp: a heartbeat has been sent, and the other end is asked how many it has received. Weave Net
     * ignores unknown tags.
     */
    static final int HEARTBEAT_SENT = 2;

    /** An extension of fastdp: the number of received heartbeats, in one octet. */
    static final int HEARTBEATS_HEARD = 3;

    private static final String FASTDP = NeighbourConnection.Carrier.FASTDP.text();
    private static final String SLEEVE = NeighbourConnection.Carrier.SLEEVE.text();

    /** A secondary network offers its overlays under other names, so that Weave Net refuses it as well. */
    private static final String SECONDARY_PREFIX = "secondary-";

    private static final Logger LOG = LoggerFactory.getLogger(OverlaySwitch.class);

    private final String namePrefix;
    private final int routerPort;
    private final PeerName self;
    private final Optional<String> whyNotFastdp;
    private final Optional<SleeveConnections> sleeve;
    private final EventSink events;
    private final RandomGenerator random;
    private final KeyLimits limits;
    private final AtomicLong handles = new AtomicLong();
    private final AtomicLong renewals = new AtomicLong();
    private final Map<Long, Connection> open = new ConcurrentHashMap<>();

    /** The overlays that both ends offer, in order. A legacy peer offers none; its messages have no overlay index. */
    private record Common(List<String> names, boolean legacy) {
        static final Common LEGACY = new Common(List.of(SLEEVE), true);

        boolean has(String name) {
            return names.contains(name);
        }

        ProtocolMessage message(String name, int tag, Octets body) {
            return legacy
                    ? new ProtocolMessage.LegacyOverlay(tag, body)
                    : new ProtocolMessage.OverlayControl(names.indexOf(name), tag, body);
        }
    }

    /**
     * Overlays that report to {@code events}.
     *
     * @param routerPort this node's mesh port; VXLAN uses the next one
     * @param self this node's name, from which its keys are derived
     * @param whyNotFastdp why this node has no datapath, if it has none
     * @param sleeve the other overlay, if this node can capture frames
     * @param random unpredictable, for keys
     * @param limits how long keys are used
     * @param role that of this node's network; peers with the other role are refused
     */
    public OverlaySwitch(
            int routerPort,
            PeerName self,
            Optional<String> whyNotFastdp,
            Optional<SleeveConnections> sleeve,
            EventSink events,
            RandomGenerator random,
            KeyLimits limits,
            NetworkRole role) {
        this.namePrefix = role == NetworkRole.SECONDARY ? SECONDARY_PREFIX : "";
        this.routerPort = routerPort;
        this.self = self;
        this.whyNotFastdp = whyNotFastdp;
        this.sleeve = sleeve;
        this.events = events;
        this.random = random;
        this.limits = limits;
    }

    /** The order is fixed, since both ends number the common overlays by their own order. */
    private List<String> ours() {
        List<String> names = new ArrayList<>();
        if (whyNotFastdp.isEmpty()) {
            names.add(FASTDP);
        }
        if (sleeve.isPresent()) {
            names.add(SLEEVE);
        }
        return names;
    }

    @Override
    public Optional<String> feature() {
        return Optional.of(
                String.join(" ", ours().stream().map(namePrefix::concat).toList()));
    }

    @Override
    public OverlayConnection prepare(OverlaySetup setup) throws OverlayRefusedException {
        Common common = common(setup.remoteFeatures());
        VxlanPath link = link(setup);
        long handle = handles.incrementAndGet();
        Optional<FallbackReason> excluded = whyNotFastdp(common, setup);
        Optional<KeyAgreement> keys = excluded.isPresent() || setup.link().isTunnelled()
                ? Optional.empty()
                : setup.sessionKey()
                        .map(key -> new KeyAgreement(key, self, setup.remote().name()));
        if (excluded.isPresent() && !common.has(SLEEVE)) {
            throw new OverlayRefusedException(
                    "no overlays in common: " + excluded.get().text());
        }
        keys.ifPresent(agreed -> LOG.info("Setting up IPsec between {} and {}", self, setup.remote()));
        Connection connection = new Connection(handle, setup.link(), common, keys);
        open.put(handle, connection);
        events.post(
                new AgentEvent.ConnectionPrepared(neighbour(handle, setup, link, keys, excluded, common.has(SLEEVE))));
        if (common.has(SLEEVE)) {
            sleeve.ifPresent(it -> it.prepare(sleeve(handle, setup)));
        }
        return connection;
    }

    private NeighbourConnection neighbour(
            long handle,
            OverlaySetup setup,
            VxlanPath link,
            Optional<KeyAgreement> keys,
            Optional<FallbackReason> excluded,
            boolean withSleeve) {
        NeighbourConnection neighbour = NeighbourConnection.prepared(
                        handle, setup.connectionUid(), setup.remote(), setup.remoteShortId(), link)
                .between(new NeighbourConnection.TcpPorts(
                        setup.localAddress().getPort(), setup.remoteAddress().getPort()));
        if (MeshConfig.comparesStates(setup.remoteFeatures())) {
            neighbour = neighbour.toFastdpPeer();
        }
        if (setup.link().isTunnelled()) {
            neighbour = neighbour.through(NeighbourConnection.Transit.WIREGUARD);
        } else if (setup.link().passesNat()) {
            neighbour = neighbour.through(NeighbourConnection.Transit.NAT);
        }
        if (keys.isPresent()) {
            neighbour =
                    neighbour.encrypted(ConnectionEncryption.offering(keys.get().generate(random), limits));
        }
        if (excluded.isPresent()) {
            neighbour = neighbour.excluding(excluded.get());
        }
        return withSleeve
                ? neighbour.with(SleeveState.prepared(setup.sessionKey().isPresent()))
                : neighbour;
    }

    private SleeveSetup sleeve(long handle, OverlaySetup setup) {
        return new SleeveSetup(
                handle,
                setup.remote().name(),
                setup.outbound() ? UdpAddress.of(setup.remoteAddress()) : UdpAddress.UNKNOWN,
                setup.connectionUid(),
                setup.sessionKey(),
                setup.outbound(),
                message -> send(handle, SLEEVE, message.tag(), Octets.of(message.body())));
    }

    private Common common(Map<String, String> features) throws OverlayRefusedException {
        String offered = features.get("Overlays");
        boolean isSecondary = offered != null && offered.startsWith(SECONDARY_PREFIX);
        if (isSecondary == namePrefix.isEmpty()) {
            throw new OverlayRefusedException("no overlays in common: "
                    + (isSecondary ? "the peer" : "this node") + " belongs to a secondary network, and "
                    + (isSecondary ? "this node" : "the peer")
                    + " does not; --secondary must be the same on all nodes");
        }
        if (offered == null && sleeve.isPresent()) {
            return Common.LEGACY;
        }
        List<String> theirs = offered == null ? List.of() : List.of(offered.split(" "));
        List<String> names = ours().stream()
                .filter(name -> theirs.contains(namePrefix + name))
                .toList();
        if (names.isEmpty()) {
            throw new OverlayRefusedException("no overlays in common");
        }
        return new Common(names, false);
    }

    private Optional<FallbackReason> whyNotFastdp(Common common, OverlaySetup setup) {
        if (whyNotFastdp.isPresent()) {
            return whyNotFastdp.map(reason ->
                    new FallbackReason(FallbackReason.Kind.NO_DATAPATH, "this node has no fast datapath: " + reason));
        }
        if (!common.has(FASTDP)) {
            return notOffered("the peer does not offer it");
        }
        return setup.remoteShortId().isEmpty()
                ? notOffered("the peer has no short id, so it cannot be addressed there")
                : Optional.empty();
    }

    private static Optional<FallbackReason> notOffered(String why) {
        return Optional.of(new FallbackReason(FallbackReason.Kind.NOT_OFFERED, why));
    }

    private VxlanPath link(OverlaySetup setup) throws OverlayRefusedException {
        InetSocketAddress remote = setup.remoteAddress();
        if (remote.getAddress() instanceof Inet6Address ipv6) {
            if (ipv6.isLinkLocalAddress()) {
                throw new OverlayRefusedException(
                        "no overlays in common: a link-local address is not supported; give the peer another address");
            }
            if (!setup.remoteFeatures().containsKey(MeshConfig.COMPARES_STATES)) {
                throw new OverlayRefusedException(
                        "no overlays in common: this peer's overlays need IPv4; give it an IPv4 address of this node");
            }
        }
        int udpPort = (setup.outbound() ? remote.getPort() : routerPort) + 1;
        return new VxlanPath(setup.remote().name(), setup.localAddress().getAddress(), remote.getAddress(), udpPort);
    }

    private void send(long connection, String name, int tag, Octets body) {
        with(connection, it -> {
            if (it.common.has(name)) {
                it.link.send(it.common.message(name, tag, body));
            }
        });
    }

    /** Does nothing if the connection has ended. */
    private void with(long connection, Consumer<Connection> then) {
        Connection it = open.get(connection);
        if (it != null) {
            then.accept(it);
        }
    }

    /**
     * Tells the other end that its heartbeats arrive. Like all methods below, it does nothing after the connection has
     * ended.
     */
    public void acknowledge(long connection) {
        send(connection, FASTDP, HEARTBEAT_ACK, Octets.EMPTY);
    }

    /** Asks the other end how many heartbeats it has received; to be called after one was sent. */
    public void requestHeartbeatCount(long connection) {
        send(connection, FASTDP, HEARTBEAT_SENT, Octets.EMPTY);
    }

    /** Tells the other end how many heartbeats have arrived here, 0 to 255. */
    public void reportHeartbeatCount(long connection, int count) {
        send(connection, FASTDP, HEARTBEATS_HEARD, Octets.of(new byte[] {(byte) count}));
    }

    /** Sends the nonce and SPI from which the other end derives the key for its frames. */
    public void offerKey(long connection, Octets offer) {
        send(connection, FASTDP, INIT_SA_REMOTE, offer);
    }

    /** Generates a new key for frames from the other end, and posts it as an event. */
    public void renewKey(long connection) {
        with(
                connection,
                it -> it.keys.ifPresent(keys -> {
                    renewals.incrementAndGet();
                    events.post(new AgentEvent.KeyGenerated(connection, keys.generate(random)));
                }));
    }

    /** How many new keys have been generated for existing connections. */
    public long renewals() {
        return renewals.get();
    }

    /** Tells the mesh that neither overlay can carry frames. */
    public void fail(long connection, String reason) {
        with(connection, it -> it.link.failed(reason));
    }

    /** Logs the verified MTU of sleeve, in Weave Net's words. */
    public void logMtu(long connection, int mtu) {
        with(connection, it -> LOG.info("sleeve {}: Effective MTU verified at {}", it.link, mtu));
    }

    /** Tells the mesh that the connection can carry frames. */
    public void establish(long connection) {
        with(connection, it -> it.link.established());
    }

    private final class Connection implements OverlayConnection {
        private final long handle;
        private final OverlayLink link;
        private final Common common;
        private final Optional<KeyAgreement> keys;

        Connection(long handle, OverlayLink link, Common common, Optional<KeyAgreement> keys) {
            this.handle = handle;
            this.link = link;
            this.common = common;
            this.keys = keys;
        }

        @Override
        public void confirm() {
            events.post(new AgentEvent.ConnectionConfirmed(handle));
            if (common.has(SLEEVE)) {
                sleeve.ifPresent(it -> it.confirm(handle));
            }
        }

        @Override
        public void onControl(ProtocolMessage control) {
            if (!open.containsKey(handle)) {
                return;
            }
            if (control instanceof ProtocolMessage.OverlayControl message
                    && !common.legacy()
                    && message.index() < common.names().size()) {
                if (common.names().get(message.index()).equals(SLEEVE)) {
                    onSleeve(message.tag(), message.body());
                } else {
                    onFastdp(message);
                }
            } else if (control instanceof ProtocolMessage.LegacyOverlay message && common.legacy()) {
                onSleeve(message.tag(), message.body());
            }
        }

        private void onSleeve(int tag, Octets body) {
            ControlMessage.parse(tag, body.toArray())
                    .ifPresent(message -> sleeve.ifPresent(it -> it.receive(handle, message)));
        }

        private void onFastdp(ProtocolMessage.OverlayControl message) {
            switch (message.tag()) {
                case HEARTBEAT_ACK -> events.post(new AgentEvent.HeartbeatAcknowledged(handle));
                case INIT_SA_REMOTE -> keyOffered(message.body());
                case HEARTBEAT_SENT -> events.post(new AgentEvent.HeartbeatCountRequested(handle));
                case HEARTBEATS_HEARD -> {
                    if (message.body().length() > 0) {
                        int count = message.body().toArray()[0] & 0xff;
                        events.post(new AgentEvent.HeartbeatCountReported(handle, count));
                    }
                }
                default -> LOG.debug("Ignored unknown message {} of the remote's fast datapath", message.tag());
            }
        }

        private void keyOffered(Octets offer) {
            if (keys.isEmpty()) {
                LOG.debug("Ignored a key for a connection that is not encrypted");
                return;
            }
            try {
                EspKey theirs = keys.get().theirs(offer);
                events.post(new AgentEvent.KeyAgreed(handle, theirs));
            } catch (IllegalArgumentException e) {
                events.post(new AgentEvent.FastdpFailed(handle, "InitSARemote of the remote: " + e.getMessage()));
            }
        }

        @Override
        public void stop(CloseReason why) {
            open.remove(handle);
            events.post(new AgentEvent.ConnectionStopped(handle, why));
            if (common.has(SLEEVE)) {
                sleeve.ifPresent(it -> it.stop(handle));
            }
        }
    }
}
