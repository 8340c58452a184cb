package io.fastdp.multicast.gossip;

import com.google.common.collect.ImmutableMap;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells other agents which multicast groups this node wants, and receives their subscriptions, on the gossip channel
 * (named topic) {@code fastdp-multicast}. Thread-safe: all work is done on the mesh loop.
 *
 * <p>A node broadcasts each change as a numbered {@link Delta}, which every receiver acknowledges. A receiver gets the
 * whole subscription only from its owner, in a {@link Sync} unicast. Peers that do not know the channel relay both kinds
 * of message unread. Nothing is sent while nothing changes.
 *
 * <p>The channel does not use the mesh's checksums. They repair a loss only after 10 s or more, do not pass peers that
 * lack the channel, and make relays delay broadcasts while routes change. Each of these would lose datagrams.
 */
public final class SubscriptionGossip {
    /** Name of the channel. */
    public static final String CHANNEL = "fastdp-multicast";

    /** While a mesh forms, one peer relays for all that are not connected yet. The first probes wait, to spare it. */
    private static final Duration SETTLING_PER_PEER = Duration.ofMillis(20);

    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionGossip.class);

    private final Mesh mesh;
    private final GossipChannel channel;
    private final PeerSession.Context context;
    private final Map<PeerName, PeerSession> sessions = new ConcurrentSkipListMap<>();

    /** The newest argument of {@link #announce} that the mesh loop has not taken yet. */
    private final AtomicReference<@Nullable Subscription> queued = new AtomicReference<>();

    private long probes;
    private boolean warned;

    SubscriptionGossip(Mesh mesh, PeerUid self, Runnable onChange, GroupPool pool) {
        this.mesh = mesh;
        this.channel = mesh.channel(CHANNEL, new Receiver());
        this.context = new PeerSession.Context(
                mesh.scheduler(),
                new Announcer(self, mesh.scheduler(), this::broadcast),
                pool,
                () -> ++probes,
                (peer, sync) -> channel.unicast(peer, SubscriptionCodec.encode(sync)),
                onChange);
        mesh.addListener(this::onEvent);
    }

    /**
     * Adds the channel to a mesh that has not started yet. The node asks for all groups until the first {@link
     * #announce}.
     *
     * @param self the run id of this agent
     * @param onChange runs on the mesh loop when a peer's subscription has changed within a view; must not block
     */
    public static SubscriptionGossip on(Mesh mesh, PeerUid self, Runnable onChange) {
        return new SubscriptionGossip(mesh, self, onChange, new GroupPool(GroupPool.CAPACITY));
    }

    /** Replaces this node's subscription. Returns at once, and may be called at any rate. */
    public void announce(Subscription subscription) {
        if (queued.getAndSet(subscription) == null) {
            mesh.scheduler()
                    .execute(() -> Optional.ofNullable(queued.getAndSet(null)).ifPresent(context.own()::update));
        }
    }

    /**
     * What each other peer of the view wants. A peer is {@link FloodReason#NOT_ANNOUNCED} unless the run that the view
     * describes has answered. It is {@link FloodReason#OUT_OF_SYNC}, with its last known groups, while one of its changes
     * may have been lost. A subscription stays the same object until it changes.
     */
    public ImmutableMap<PeerName, Subscription> subscriptions(MeshView view) {
        ImmutableMap.Builder<PeerName, Subscription> all = ImmutableMap.builder();
        for (PeerDescription peer : view.topology().peers()) {
            if (!peer.name().equals(view.self())) {
                all.put(
                        peer.name(),
                        session(peer.name(), peer.summary().uid())
                                .map(PeerSession::subscription)
                                .orElse(PeerSession.NOT_ANNOUNCED));
            }
        }
        return all.buildOrThrow();
    }

    private Optional<PeerSession> session(PeerName peer, PeerUid uid) {
        return Optional.ofNullable(sessions.get(peer))
                .filter(session -> session.uid().equals(uid));
    }

    private void broadcast(Delta delta) {
        // A peer gets our subscription only after we have heard from it, so no other peer can use a delta.
        if (sessions.values().stream().anyMatch(PeerSession::snoops)) {
            channel.broadcast(delta);
            sessions.values().forEach(PeerSession::onOwnDelta);
        }
    }

    private void onEvent(MeshEvent event) {
        if (event instanceof MeshEvent.ViewChanged changed) {
            onView(changed.view());
        } else if (event instanceof MeshEvent.ConnectionClosed closed) {
            sessions.values()
                    .forEach(session ->
                            session.onConnectionClosed(closed.remote().name()));
        }
    }

    /** Keeps a session for each run that the view describes. Messages of other runs are ignored, which bounds memory. */
    private void onView(MeshView view) {
        for (Map.Entry<PeerName, PeerSession> each : List.copyOf(sessions.entrySet())) {
            Optional<PeerUid> uid = view.topology()
                    .peer(each.getKey())
                    .map(peer -> peer.summary().uid());
            if (!uid.equals(Optional.of(each.getValue().uid()))) {
                sessions.remove(each.getKey());
                each.getValue().close();
            }
        }
        GossipPaths paths = new GossipPaths(view);
        Duration settlingTime =
                SETTLING_PER_PEER.multipliedBy(view.topology().peers().size());
        for (PeerDescription peer : view.topology().peers()) {
            PeerUid uid = peer.summary().uid();
            if (!peer.name().equals(view.self()) && !uid.isNone()) {
                sessions.computeIfAbsent(peer.name(), name -> new PeerSession(name, uid, context))
                        .onPath(paths.from(peer.name()), settlingTime);
            }
        }
        retryOverflowed();
    }

    /** Retries one peer whose groups did not fit, since there may be room for only one. Its reply starts the next retry. */
    private void retryOverflowed() {
        context.pool().nextWaiting().map(sessions::get).ifPresent(PeerSession::retryOverflowed);
    }

    /** The neighbour may only have relayed the message, so its connection stays. */
    private void ignore(PeerName source, ProtocolException malformed) {
        if (!warned) {
            warned = true;
            LOG.warn("Ignored a message from {} on channel {}: {}", source, CHANNEL, malformed.getMessage());
        }
    }

    private final class Receiver implements Gossiper {
        @Override
        public void onUnicast(PeerName source, byte[] payload) {
            try {
                Sync sync = SubscriptionCodec.decodeSync(payload);
                if (sync.receiver().equals(context.own().uid())) {
                    session(source, sync.sender()).ifPresent(session -> session.onSync(sync));
                    retryOverflowed();
                }
            } catch (ProtocolException e) {
                ignore(source, e);
            }
        }

        /** Also relays the deltas of a run that this peer does not know yet, because peers further on may know it. */
        @Override
        public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
            try {
                Delta delta = SubscriptionCodec.decodeDelta(payload);
                Optional<PeerSession> session = session(source, delta.uid());
                boolean relays = session.isEmpty() || session.get().onDelta(delta);
                retryOverflowed();
                return relays ? Optional.of(delta) : Optional.empty();
            } catch (ProtocolException e) {
                ignore(source, e);
                return Optional.empty();
            }
        }

        @Override
        public Optional<GossipData> onGossip(byte[] payload) {
            return Optional.empty();
        }

        @Override
        public Optional<GossipData> complete() {
            return Optional.empty();
        }
    }
}
