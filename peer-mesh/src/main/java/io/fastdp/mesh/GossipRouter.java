package io.fastdp.mesh;

import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.Delivery;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.gossip.Gossiper;
import io.fastdp.mesh.gossip.SurrogateGossiper;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.mesh.wire.ProtocolMessage;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives, relays and sends the gossip messages of this peer. Each message belongs to a
 * gossip channel (a named topic), and the router passes it to the {@link Gossiper} that is registered for that channel.
 * Confined to the mesh's event loop, except for {@link #add} and the {@link GossipChannel}s that it returns.
 */
final class GossipRouter {
    /**
     * The maximum number of relayed channels without a local owner. The least recently used is evicted, which only
     * loses its record of duplicates.
     */
    static final int SURROGATES = 64;

    private static final Duration GOSSIP_INTERVAL = Duration.ofSeconds(30);
    private static final Logger log = LoggerFactory.getLogger(GossipRouter.class);

    private final PeerName self;
    private final MeshScheduler scheduler;
    private final RandomGenerator random;
    private final TopologyManager peers;
    private final Function<PeerName, Optional<MeshLink>> linkTo;
    private final AntiEntropy comparisons;
    private final Map<String, Channel> owned = new ConcurrentSkipListMap<>();
    private final Map<String, Channel> surrogates = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Channel> eldest) {
            return size() > SURROGATES;
        }
    };
    /** Broadcasts whose relay to neighbours that compare states is delayed. */
    private final Map<Relayed, GossipData> heldBack = new LinkedHashMap<>();

    private boolean stopped;
    private final AtomicLong droppedUnicasts = new AtomicLong();

    private record Relayed(Channel channel, PeerName source) {}

    /** @param linkTo the connection to a neighbour, if there is one at the moment */
    GossipRouter(
            PeerName self,
            MeshScheduler scheduler,
            RandomGenerator random,
            TopologyManager peers,
            Function<PeerName, Optional<MeshLink>> linkTo) {
        this.self = self;
        this.scheduler = scheduler;
        this.random = random;
        this.peers = peers;
        this.linkTo = linkTo;
        this.comparisons = new AntiEntropy(scheduler, random, peers, linkTo);
    }

    GossipChannel add(String name, Gossiper gossiper) {
        Channel channel = new Channel(name, gossiper);
        if (owned.putIfAbsent(name, channel) != null) {
            throw new IllegalArgumentException("gossip channel " + name + " exists already");
        }
        if (gossiper instanceof ComparedGossiper compared) {
            comparisons.add(name, compared);
        }
        return channel;
    }

    void start() {
        scheduler.schedule(GOSSIP_INTERVAL, this::periodic);
        comparisons.start();
    }

    void stop() {
        stopped = true;
        comparisons.stop();
    }

    AntiEntropy comparisons() {
        return comparisons;
    }

    /** Unicasts without a route; from any thread. */
    long droppedUnicasts() {
        return droppedUnicasts.get();
    }

    int surrogates() {
        return surrogates.size();
    }

    private void periodic() {
        if (stopped) {
            return;
        }
        owned.values().forEach(channel -> toRandomNeighbours(self, links -> sendComplete(channel, links)));
        scheduler.schedule(GOSSIP_INTERVAL, this::periodic);
    }

    /** Sends a new connection the complete state of every channel that is not compared on it. */
    void sendComplete(MeshLink link) {
        owned.values().forEach(channel -> sendComplete(channel, List.of(link)));
    }

    private static void sendComplete(Channel channel, List<MeshLink> links) {
        List<MeshLink> needing =
                links.stream().filter(link -> !channel.isComparedOn(link)).toList();
        if (!needing.isEmpty()) {
            complete(channel).ifPresent(data -> needing.forEach(link -> link.gossip(channel.name(), data)));
        }
    }

    /** Catches exceptions of a channel's owner, so that the other channels are gossiped nevertheless. */
    private static Optional<GossipData> complete(Channel channel) {
        try {
            return channel.gossiper.complete();
        } catch (RuntimeException bug) {
            log.error("gossip channel {} has no state to send: internal error", channel.name(), bug);
            return Optional.empty();
        }
    }

    void onGossip(MeshLink from, ProtocolMessage.Gossip message) throws ProtocolException {
        if (message.channel().equals(AntiEntropy.CHANNEL)) {
            if (from.compares()) {
                comparisons.onMessage(from, message.payload().toArray());
            }
            return;
        }
        Channel channel = channel(message.channel());
        PeerName sender = from.remote().name();
        // Neighbours that compare states get such data from its owner or request it, so it is not relayed to them.
        Predicate<MeshLink> needs = link -> !(channel.isComparedOn(from) && link.compares());
        channel.gossiper.onGossip(
                message.payload().toArray(),
                new ReceivedPayload(from, channel, news -> gossip(channel, news, sender, needs)));
    }

    void onBroadcast(MeshLink from, ProtocolMessage.GossipBroadcast message) throws ProtocolException {
        Channel channel = channel(message.channel());
        PeerName source = message.source();
        // A broadcast of our own name is forged or from an earlier run, and has reached all peers.
        Consumer<GossipData> relay = source.equals(self) ? news -> {} : news -> broadcast(channel, source, news);
        channel.gossiper.onBroadcast(source, message.payload().toArray(), new ReceivedPayload(from, channel, relay));
    }

    void onUnicast(MeshLink from, ProtocolMessage.GossipUnicast message) throws ProtocolException {
        if (message.destination().equals(self)) {
            Channel channel = channel(message.channel());
            channel.gossiper.onUnicast(
                    message.source(), message.payload().toArray(), new ReceivedPayload(from, channel, news -> {}));
        } else {
            relay(message, next -> !next.equals(from.remote().name()));
        }
    }

    /** Relays a unicast. If its destination has no route yet, it waits for a pending calculation of routes. */
    private void relay(ProtocolMessage.GossipUnicast message, Predicate<PeerName> isAllowedHop) {
        Optional<MeshLink> known = nextHop(message, isAllowedHop);
        if (known.isPresent()) {
            known.get().send(message);
        } else {
            peers.whenRoutesAreCurrent(() ->
                    nextHop(message, isAllowedHop).ifPresentOrElse(link -> link.send(message), () -> drop(message)));
        }
    }

    private Optional<MeshLink> nextHop(ProtocolMessage.GossipUnicast message, Predicate<PeerName> isAllowedHop) {
        return peers.routes()
                .unicastAll(message.destination())
                .filter(isAllowedHop)
                .flatMap(linkTo);
    }

    private void drop(ProtocolMessage.GossipUnicast message) {
        droppedUnicasts.incrementAndGet();
        log.debug("no route for a unicast on {} to {}", message.channel(), message.destination());
    }

    private Channel channel(String name) {
        Channel channel = owned.get(name);
        return channel != null
                ? channel
                : surrogates.computeIfAbsent(name, _ -> new Channel(name, new SurrogateGossiper(scheduler::uptime)));
    }

    private void gossip(Channel channel, GossipData data, PeerName excluded, Predicate<MeshLink> needs) {
        toRandomNeighbours(
                excluded, links -> links.stream().filter(needs).forEach(link -> link.gossip(channel.name(), data)));
    }

    private void toRandomNeighbours(PeerName excluded, Consumer<List<MeshLink>> send) {
        peers.whenRoutesAreCurrent(() -> send.accept(links(peers.routes().randomNeighbours(excluded, random))));
    }

    private void broadcast(Channel channel, PeerName source, GossipData data) {
        peers.whenRoutesAreCurrent(() -> {
            boolean waits = !source.equals(self) && (peers.isSettling() || !heldBack.isEmpty());
            Predicate<MeshLink> later = link -> waits && channel.isComparedOn(link);
            List<MeshLink> next = links(peers.routes().broadcastAll(source));
            next.stream().filter(later.negate()).forEach(link -> link.broadcast(channel.name(), source, data));
            if (next.stream().anyMatch(later)) {
                holdBack(new Relayed(channel, source), data);
            }
        });
    }

    /**
     * Delays a relay. While a mesh forms, the peer with the lowest name is the relay between all that are not yet
     * connected; those that connect during the delay exchange the data directly.
     */
    private void holdBack(Relayed broadcast, GossipData data) {
        if (heldBack.isEmpty()) {
            scheduler.schedule(peers.settlingTime(), () -> peers.whenRoutesAreCurrent(this::relayHeldBack));
        }
        heldBack.merge(broadcast, data, GossipData::merge);
    }

    private void relayHeldBack() {
        heldBack.forEach((held, data) -> links(peers.routes().broadcastAll(held.source())).stream()
                .filter(held.channel()::isComparedOn)
                .forEach(link -> link.broadcast(held.channel().name(), held.source(), data)));
        heldBack.clear();
    }

    private List<MeshLink> links(List<PeerName> neighbours) {
        return neighbours.stream().flatMap(name -> linkTo.apply(name).stream()).toList();
    }

    private void onLoop(Runnable task) {
        if (scheduler.inLoop()) {
            task.run();
        } else {
            scheduler.execute(task);
        }
    }

    /** A payload received over a connection. */
    private final class ReceivedPayload implements Delivery {
        private final MeshLink from;
        private final Channel channel;
        private final Consumer<GossipData> relay;

        ReceivedPayload(MeshLink from, Channel channel, Consumer<GossipData> relay) {
            this.from = from;
            this.channel = channel;
            this.relay = relay;
        }

        @Override
        public void passOn(GossipData data) {
            onLoop(() -> relay.accept(data));
        }

        @Override
        public void refuse(ConnectionFailure failure, String text) {
            from.failed(failure, text);
        }

        @Override
        public void askFor(PeerName owner) {
            if (channel.isComparedOn(from)) {
                onLoop(() -> comparisons.request(from, channel.name(), Map.of(owner, 0L)));
            }
        }
    }

    private final class Channel implements GossipChannel {
        private final String name;
        private final Gossiper gossiper;

        Channel(String name, Gossiper gossiper) {
            this.name = name;
            this.gossiper = gossiper;
        }

        boolean isComparedOn(MeshLink link) {
            return gossiper instanceof ComparedGossiper && link.compares();
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public void unicast(PeerName destination, byte[] payload) {
            Octets octets = Octets.of(payload);
            onLoop(() ->
                    relay(new ProtocolMessage.GossipUnicast(name, self, destination, octets), anyNeighbour -> true));
        }

        @Override
        public void broadcast(GossipData data) {
            onLoop(() -> GossipRouter.this.broadcast(this, self, data));
        }

        @Override
        public void gossip(GossipData data) {
            onLoop(() -> GossipRouter.this.gossip(this, data, self, anyLink -> true));
        }
    }
}
