package io.fastdp.mesh;

import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.mesh.wire.ComparisonMessage;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.mesh.wire.ProtocolMessage;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and fetches gossiped state that this peer has missed, and lets its neighbours do the same, without sending the
 * whole state (anti-entropy). Confined to the mesh's event loop.
 *
 * <p>The state of each gossip channel (a named topic) is divided into parts, one for each peer, which is called the
 * part's owner. To compare states, a peer sends a neighbour one checksum for each channel. If the neighbour's checksum
 * differs, the neighbour responds with a digest (hash) of each part. The first peer then requests the parts that it
 * needs.
 *
 * <p>Every peer sends its own part directly to its neighbours. It fetches the parts of more distant peers from the next
 * hops towards them, soon after routes have changed. It also compares states with a random neighbour every ten seconds.
 */
final class AntiEntropy {
    static final String CHANNEL = "fastdp-compare";

    private static final Duration INITIAL_DELAY = Duration.ofSeconds(2);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A part is not requested again within this time, even if many neighbours offer it. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The maximum number of versions of a shared part requested in that time: hundreds of new neighbours may each have
     * a different one.
     */
    private static final int MAX_SHARED_REQUESTS = 4;

    private static final Logger log = LoggerFactory.getLogger(AntiEntropy.class);

    private final MeshScheduler scheduler;
    private final RandomGenerator random;
    private final TopologyManager peers;
    private final Function<PeerName, Optional<MeshLink>> linkTo;
    private final Map<String, ComparedGossiper> channels = new ConcurrentSkipListMap<>();
    private final Map<Part, MeshLink> requested = new HashMap<>();
    private final CoalescedTask requestExpiry;
    private MeshScheduler.@Nullable Timer catchingUp;
    private boolean stopped;

    private record Part(String channel, PeerName owner, long digest) {}

    AntiEntropy(
            MeshScheduler scheduler,
            RandomGenerator random,
            TopologyManager peers,
            Function<PeerName, Optional<MeshLink>> linkTo) {
        this.scheduler = scheduler;
        this.random = random;
        this.peers = peers;
        this.linkTo = linkTo;
        this.requestExpiry = new CoalescedTask(scheduler, REQUEST_TIMEOUT, requested::clear);
    }

    /** From any thread. */
    void add(String channel, ComparedGossiper gossiper) {
        channels.put(channel, gossiper);
    }

    void start() {
        scheduler.schedule(INITIAL_DELAY, this::periodic);
    }

    void stop() {
        stopped = true;
        requestExpiry.cancel();
    }

    private void periodic() {
        if (stopped) {
            return;
        }
        scheduler.schedule(INTERVAL, this::periodic);
        List<MeshLink> links =
                comparing(peers.topology().self().connections().stream().map(ConnectionSummary::remote));
        if (!links.isEmpty()) {
            MeshLink link = links.get(random.nextInt(links.size()));
            sendChecksums(List.of(link));
            eachChannel((channel, gossiper) -> gossiper.reminder().ifPresent(data -> link.answer(channel, data)));
        }
    }

    private List<MeshLink> comparing(Stream<PeerName> neighbours) {
        return neighbours
                .flatMap(name -> linkTo.apply(name).stream())
                .filter(MeshLink::compares)
                .toList();
    }

    /** Catches exceptions of a channel's owner, so that the other channels are compared nevertheless. */
    private void eachChannel(BiConsumer<String, ComparedGossiper> work) {
        channels.forEach((channel, gossiper) -> {
            try {
                work.accept(channel, gossiper);
            } catch (RuntimeException bug) {
                log.error("gossip channel {} is not compared: internal error", channel, bug);
            }
        });
    }

    void onRoutesChanged() {
        if (nextHops().isEmpty()) {
            Optional.ofNullable(catchingUp).ifPresent(MeshScheduler.Timer::cancel);
            catchingUp = null;
        } else if (catchingUp == null) {
            catchUpAfter(peers.settlingTime());
        }
    }

    /** The neighbours that compare and lead to other peers. */
    private List<MeshLink> nextHops() {
        return comparing(peers.routes().unicastAllTable().entrySet().stream()
                .filter(route -> !route.getKey().equals(route.getValue()))
                .map(Map.Entry::getValue)
                .distinct());
    }

    /** Repeats with backoff while some peers are known by name only: the next hop may still be fetching them, too. */
    private void catchUpAfter(Duration wait) {
        catchingUp = scheduler.schedule(wait, () -> {
            catchingUp = null;
            sendChecksums(nextHops());
            boolean undescribed = peers.topology().peers().stream()
                    .anyMatch(peer -> peer.summary().uid().isNone());
            if (!stopped && undescribed && wait.compareTo(INITIAL_DELAY) < 0) {
                catchUpAfter(wait.multipliedBy(2));
            }
        });
    }

    /** Offers a new neighbour the parts that concern the two of us. The first one is also asked about absent peers. */
    void greet(MeshLink link) {
        Set<PeerName> owners = Set.of(peers.selfSummary().name(), link.remote().name(), ComparedGossiper.SHARED);
        boolean isFirst = peers.topology().self().connections().size() <= 1;
        eachChannel((channel, gossiper) -> {
            // The topology channel sends its own greeting.
            if (!channel.equals(TopologyDeltaGossiper.CHANNEL)) {
                send(link, ComparisonMessage.Kind.OFFER, channel, gossiper.digestsOf(owners));
            }
            if (isFirst && gossiper.outlivesOwners()) {
                send(link, ComparisonMessage.Kind.CHECKSUM, channel, checksum(digests(gossiper)));
            }
        });
    }

    private void sendChecksums(List<MeshLink> links) {
        eachChannel((channel, gossiper) -> {
            Map<PeerName, Long> checksum = checksum(digests(gossiper));
            links.forEach(link -> send(link, ComparisonMessage.Kind.CHECKSUM, channel, checksum));
        });
    }

    /** Most channels leave out the parts of peers that have left the mesh, which each peer forgets at another time. */
    private Map<PeerName, Long> digests(ComparedGossiper gossiper) {
        if (gossiper.outlivesOwners()) {
            // A message holds no more. Sorting makes all peers choose the same parts.
            TreeMap<PeerName, Long> all = new TreeMap<>(gossiper.digests());
            while (all.size() > Topology.MOST_PEERS) {
                all.pollLastEntry();
            }
            return all;
        }
        Topology topology = peers.topology();
        Map<PeerName, Long> digests = new LinkedHashMap<>(gossiper.digests());
        digests.keySet()
                .removeIf(owner -> !owner.equals(ComparedGossiper.SHARED)
                        && topology.peer(owner).isEmpty());
        return digests;
    }

    private static Map<PeerName, Long> checksum(Map<PeerName, Long> digests) {
        long sum = 0;
        for (Map.Entry<PeerName, Long> each : digests.entrySet()) {
            if (each.getValue() != 0) {
                sum += ComparedGossiper.digest(
                        ComparedGossiper.digest(0, each.getKey().value()), each.getValue());
            }
        }
        return Map.of(ComparedGossiper.SHARED, sum);
    }

    /** A channel that is not compared here is ignored: the neighbour may have more channels. */
    void onMessage(MeshLink from, byte[] payload) throws ProtocolException {
        ComparisonMessage message = ComparisonMessage.decode(payload).orElse(null);
        ComparedGossiper gossiper = message == null ? null : channels.get(message.channel());
        if (message == null || gossiper == null) {
            return;
        }
        String channel = message.channel();
        switch (message.kind()) {
            case CHECKSUM -> {
                Map<PeerName, Long> ours = digests(gossiper);
                if (!checksum(ours).equals(message.numbers())) {
                    send(from, ComparisonMessage.Kind.OFFER, channel, ours);
                }
            }
            case OFFER -> {
                gossiper.onOffer(from.remote().name(), message.numbers());
                Map<PeerName, Long> ours = gossiper.digests();
                Map<PeerName, Long> differing = new LinkedHashMap<>(message.numbers());
                differing
                        .entrySet()
                        .removeIf(theirs -> theirs.getValue().equals(ours.getOrDefault(theirs.getKey(), 0L)));
                differing
                        .keySet()
                        .retainAll(gossiper.wanted(Collections.unmodifiableMap(new LinkedHashMap<>(differing))));
                request(from, channel, differing);
            }
            case REQUEST -> gossiper.parts(message.numbers().keySet()).ifPresent(data -> from.answer(channel, data));
        }
    }

    /** Requests parts from a neighbour, except those that were just requested on a connection that is still open. */
    void request(MeshLink link, String channel, Map<PeerName, Long> digests) {
        Map<PeerName, Long> open = new LinkedHashMap<>(digests);
        requested.values().removeIf(asked -> asked.state() == MeshLink.State.ENDED);
        if (open.containsKey(ComparedGossiper.SHARED) && sharedRequests(channel) >= MAX_SHARED_REQUESTS) {
            open.remove(ComparedGossiper.SHARED);
        }
        open.entrySet()
                .removeIf(
                        each -> requested.putIfAbsent(new Part(channel, each.getKey(), each.getValue()), link) != null);
        if (requested.size() > Topology.MOST_PEERS * channels.size()) {
            requested.clear();
        }
        requestExpiry.request();
        send(link, ComparisonMessage.Kind.REQUEST, channel, open);
        if (open.containsKey(ComparedGossiper.SHARED)) {
            // Every peer changes the shared part, so the neighbour lacks something, too. Push and pull together spread
            // it twice as fast.
            Optional.ofNullable(channels.get(channel))
                    .flatMap(gossiper -> gossiper.parts(Set.of(ComparedGossiper.SHARED)))
                    .ifPresent(data -> link.answer(channel, data));
        }
    }

    private long sharedRequests(String channel) {
        return requested.keySet().stream()
                .filter(part -> part.channel().equals(channel) && part.owner().equals(ComparedGossiper.SHARED))
                .count();
    }

    private void send(MeshLink link, ComparisonMessage.Kind kind, String channel, Map<PeerName, Long> numbers) {
        if (!numbers.isEmpty()) {
            byte[] payload = new ComparisonMessage(kind, channel, numbers).encode();
            link.send(new ProtocolMessage.Gossip(CHANNEL, peers.selfSummary().name(), Octets.of(payload)));
        }
    }
}
