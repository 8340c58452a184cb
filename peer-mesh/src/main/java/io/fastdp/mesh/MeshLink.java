package io.fastdp.mesh;

import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.OverlayConnection;
import io.fastdp.mesh.connection.OverlayLink;
import io.fastdp.mesh.connection.PeerConnection;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.gossip.Outbox;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Features;
import io.fastdp.mesh.wire.ProtocolMessage;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to a neighbouring peer after the handshake has completed. It holds the remote peer's identity, the queue
 * of outgoing gossip, and the handler of the overlay that carries container traffic to that peer. Confined to the
 * mesh's event loop, except for the methods of {@link OverlayLink}.
 */
final class MeshLink implements OverlayLink {
    /** The feature with the two addresses of the connection, as the sender sees them. */
    static final String ADDRESSES = "Addresses";

    /** The feature with the UID of the connection that the dialler wants this one to replace. */
    static final String REPLACES = "Replaces";

    private static final Logger log = LoggerFactory.getLogger(MeshLink.class);

    private final PeerConnection connection;
    private final Introduction introduction;
    private final MeshScheduler scheduler;
    private final Outbox outbox;
    private final Consumer<MeshLink> onEstablished;
    private final boolean compares;
    private final long commonOverlays;
    private @Nullable OverlayConnection overlay;
    private State state = State.INTRODUCED;
    private boolean flushing;

    enum State {
        INTRODUCED,
        ADDED,
        ESTABLISHED,
        ENDED
    }

    /**
     * The result of the introduction.
     *
     * @param self our name
     * @param ours the features that we announced
     * @param theirs the features that the remote announced
     * @param version of the protocol
     * @param isTunnelled whether the connection runs inside a tunnel
     */
    record Introduction(PeerName self, Features ours, Features theirs, int version, boolean isTunnelled) {}

    MeshLink(
            PeerConnection connection,
            Introduction introduction,
            MeshScheduler scheduler,
            Consumer<MeshLink> onEstablished) {
        this.connection = connection;
        this.introduction = introduction;
        this.scheduler = scheduler;
        this.compares = MeshConfig.comparesStates(introduction.ours().entries())
                && MeshConfig.comparesStates(introduction.theirs().entries());
        this.commonOverlays = countCommonOverlays();
        this.outbox = new Outbox(introduction.self());
        this.onEstablished = onEstablished;
    }

    PeerConnection connection() {
        return connection;
    }

    Features theirs() {
        return introduction.theirs();
    }

    PeerId remote() {
        return theirs().peer().id();
    }

    long connectionUid() {
        return introduction.ours().connectionUid(theirs());
    }

    boolean replaces(MeshLink other) {
        Features dialler = connection.outbound() ? introduction.ours() : theirs();
        return Long.toUnsignedString(other.connectionUid())
                .equals(dialler.entries().get(REPLACES));
    }

    /** Whether the remote may have a second password. Weave Net and protocol version 1 know only one. */
    boolean isRenewable() {
        return theirs().entries().containsKey(ADDRESSES);
    }

    /** Both ends see each other in a trusted subnet. */
    boolean trusted() {
        return introduction.ours().trusted() && theirs().trusted();
    }

    @Override
    public boolean isTunnelled() {
        return introduction.isTunnelled();
    }

    /** The value of the feature {@link #ADDRESSES}. */
    static String addresses(InetSocketAddress local, InetSocketAddress remote) {
        return HexFormat.of().formatHex(local.getAddress().getAddress()) + " "
                + HexFormat.of().formatHex(remote.getAddress().getAddress());
    }

    @Override
    public boolean passesNat() {
        String theirView = theirs().entries().get(ADDRESSES);
        return theirView != null && !theirView.equals(addresses(connection.remoteAddress(), connection.localAddress()));
    }

    /** Whether the remote may see this peer at the address of a NAT router. */
    boolean mayHideNat() {
        return passesNat() || isTunnelled() || !theirs().entries().containsKey(ADDRESSES);
    }

    /** Whether both ends send only deltas and compare their states. */
    boolean compares() {
        return compares;
    }

    State state() {
        return state;
    }

    boolean hasEnded() {
        return state == State.ENDED;
    }

    void state(State next) {
        state = next;
    }

    /** The name by which the log knows it: {@code ->[ip:port|name(nick)]}. */
    @Override
    public String toString() {
        return "->[" + Addresses.text(connection.remoteAddress()) + "|" + remote() + "]";
    }

    void overlay(OverlayConnection prepared) {
        overlay = prepared;
    }

    void confirmOverlay() {
        if (overlay != null) {
            overlay.confirm();
        }
    }

    void control(ProtocolMessage message) {
        if (overlay != null) {
            overlay.onControl(message);
        }
    }

    void stopOverlay(CloseReason reason) {
        if (overlay != null) {
            OverlayConnection stopped = overlay;
            overlay = null;
            stopped.stop(reason);
        }
    }

    void gossip(String channel, GossipData data) {
        needed(data, introduction.self()).ifPresent(part -> answer(channel, part));
    }

    /** Sends all of a datum that the remote has asked for. */
    void answer(String channel, GossipData data) {
        outbox.gossip(channel, data);
        flushSoon();
    }

    void broadcast(String channel, PeerName source, GossipData data) {
        needed(data, source).ifPresent(part -> outbox.broadcast(channel, source, part));
        flushSoon();
    }

    private Optional<GossipData> needed(GossipData data, PeerName source) {
        return compares ? data.brief(source) : Optional.of(data);
    }

    /** Defers encoding to the end of this loop iteration, so that all gossip caused by one message is merged. */
    private void flushSoon() {
        if (!flushing) {
            flushing = true;
            scheduler.execute(this::flush);
        }
    }

    void flush() {
        flushing = false;
        while (connection.hasRoom()) {
            Optional<ProtocolMessage> next = outbox.next();
            if (next.isEmpty()) {
                return;
            }
            connection.send(next.get());
        }
    }

    @Override
    public void send(ProtocolMessage message) {
        if (!mayBeSent(message)) {
            log.warn("{}: overlay control message dropped that would crash the remote: {}", this, message);
        } else if (scheduler.inLoop()) {
            connection.send(message);
        } else {
            scheduler.execute(() -> connection.send(message));
        }
    }

    /**
     * Old peers crash on an overlay index outside the common list, and accept legacy control messages only if they
     * offer no overlays.
     */
    private boolean mayBeSent(ProtocolMessage message) {
        if (message instanceof ProtocolMessage.OverlayControl control) {
            return control.index() < commonOverlays;
        }
        return !(message instanceof ProtocolMessage.LegacyOverlay)
                || theirs().overlays().isEmpty();
    }

    private long countCommonOverlays() {
        List<String> offered = names(introduction.ours().overlays().orElse(""));
        return names(theirs().overlays().orElse("")).stream()
                .filter(name -> !name.isEmpty() && offered.contains(name))
                .count();
    }

    private static List<String> names(String feature) {
        return Arrays.asList(feature.split(" ", -1));
    }

    @Override
    public void established() {
        scheduler.execute(() -> onEstablished.accept(this));
    }

    @Override
    public void failed(String reason) {
        failed(ConnectionFailure.OTHER, reason);
    }

    void failed(ConnectionFailure failure, String reason) {
        scheduler.execute(() -> connection.close(CloseReason.ERROR, failure, reason));
    }
}
