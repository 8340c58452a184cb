package io.fastdp.mesh;

import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.Delivery;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.DescriptionChange;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.mesh.wire.ChangeCodec;
import io.fastdp.mesh.wire.ProtocolException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gossips the mesh topology as deltas, on the gossip channel {@code fastdp-topology}. Each peer sends a new neighbour
 * its full description (its identity and connections) once, and then broadcasts only what has changed. Confined to the
 * mesh's event loop.
 */
final class TopologyDeltaGossiper implements ComparedGossiper {
    static final String CHANNEL = "fastdp-topology";

    /** A digest is the version, and in these lowest bits a part of the run id. */
    private static final int RUN_BITS = 16;

    /**
     * The maximum number of neighbours' descriptions that one comparison requests: their own broadcasts are probably in
     * transit.
     */
    private static final int MAX_NEIGHBOUR_REQUESTS = 8;

    private static final Logger log = LoggerFactory.getLogger(TopologyDeltaGossiper.class);

    private final TopologyManager peers;
    private final BiConsumer<PeerName, byte[]> unicast;

    /**
     * The last relayed broadcast of each peer. Its stored description may be newer, having arrived over another path.
     */
    private final Map<PeerName, PeerSummary> relayed = new HashMap<>();

    private boolean warned;

    /** @param unicast sends a payload of this channel to one peer */
    TopologyDeltaGossiper(TopologyManager peers, BiConsumer<PeerName, byte[]> unicast) {
        this.peers = peers;
        this.unicast = unicast;
    }

    /** A change of our own description. */
    static GossipData own(DescriptionChange change) {
        return new Changes(List.of(new ChangeCodec.Entry(change, true)));
    }

    /** Our description for a new neighbour, and the version of its earlier run, which it must exceed. */
    GossipData greeting(PeerSummary neighbour) {
        GossipData own = own(DescriptionChange.of(peers.topology().self()));
        return earlierRun(neighbour).map(own::merge).orElse(own);
    }

    private Optional<GossipData> earlierRun(PeerSummary running) {
        PeerSummary known = known(running.name()).summary();
        if (known.uid().isNone() || known.uid().equals(running.uid())) {
            return Optional.empty();
        }
        DescriptionChange bare = DescriptionChange.of(new PeerDescription(known, List.of()));
        return Optional.of(new Changes(List.of(new ChangeCodec.Entry(bare, false))));
    }

    private PeerDescription known(PeerName peer) {
        return peers.topology().peer(peer).orElseGet(() -> PeerDescription.placeholder(peer));
    }

    /** Accepts only entries about this peer, because the sender omits the connections. */
    @Override
    public void onUnicast(PeerName source, byte[] payload) {
        take(
                decode(payload).stream()
                        .filter(entry -> isSelf(entry.change().name()))
                        .toList(),
                owner -> {});
    }

    private boolean isSelf(PeerName peer) {
        return peer.equals(peers.selfSummary().name());
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return receiveBroadcast(source, payload, owner -> {});
    }

    @Override
    public void onBroadcast(PeerName source, byte[] payload, Delivery delivery) {
        receiveBroadcast(source, payload, delivery::askFor).ifPresent(delivery::passOn);
    }

    private Optional<GossipData> receiveBroadcast(PeerName source, byte[] payload, Consumer<PeerName> ask) {
        List<ChangeCodec.Entry> entries = decode(payload).stream()
                .filter(entry -> entry.change().name().equals(source))
                .filter(entry -> isNewer(entry.change().summary(), relayed.get(source)))
                .toList();
        if (entries.isEmpty()) {
            return Optional.empty();
        }
        take(entries, ask);
        PeerSummary received = entries.getLast().change().summary();
        if (!isSelf(source) && !isNewer(received, known(source).summary().version())) {
            earlierRun(received).ifPresent(data -> data.encode().forEach(octets -> unicast.accept(source, octets)));
        }
        if (relayed.size() >= Topology.MOST_PEERS) {
            relayed.clear();
        }
        relayed.put(source, received);
        return Optional.of(new Changes(entries));
    }

    private static boolean isNewer(PeerSummary received, @Nullable PeerSummary last) {
        return last == null || !last.uid().equals(received.uid()) || isNewer(received, last.version());
    }

    private static boolean isNewer(PeerSummary received, long version) {
        return Long.compareUnsigned(received.version(), version) > 0;
    }

    @Override
    public Optional<GossipData> onGossip(byte[] payload) {
        take(decode(payload), owner -> {});
        return Optional.empty();
    }

    /** The neighbour may only have relayed a malformed payload unread, so its connection stays. */
    private List<ChangeCodec.Entry> decode(byte[] payload) {
        try {
            return ChangeCodec.decode(payload);
        } catch (ProtocolException e) {
            if (!warned) {
                warned = true;
                log.warn("Ignored a message on channel {}: {}", CHANNEL, e.getMessage());
            }
            return List.of();
        }
    }

    /** @param ask gets the peers whose change continues a version that is not known here */
    private void take(List<ChangeCodec.Entry> entries, Consumer<PeerName> ask) {
        List<PeerDescription> descriptions = new ArrayList<>();
        for (ChangeCodec.Entry entry : entries) {
            DescriptionChange change = entry.change();
            PeerDescription known = known(change.name());
            Optional<PeerDescription> changed = change.applyTo(known);
            changed.ifPresent(descriptions::add);
            if (changed.isEmpty() && isNewer(change.summary(), known.summary().version())) {
                ask.accept(change.name());
            }
        }
        if (!descriptions.isEmpty()) {
            peers.take(descriptions);
        }
        entries.stream()
                .filter(ChangeCodec.Entry::broadcasts)
                .forEach(entry -> peers.broadcastsChanges(entry.change().summary()));
    }

    /** Neighbours that do not compare get the topology on its own channel. */
    @Override
    public Optional<GossipData> complete() {
        return Optional.empty();
    }

    @Override
    public Map<PeerName, Long> digests() {
        Map<PeerName, Long> digests = new LinkedHashMap<>();
        peers.topology().peers().forEach(peer -> digests.put(peer.name(), digest(peer.summary())));
        return digests;
    }

    private static long digest(PeerSummary peer) {
        return peer.version() == 0 ? 0 : peer.version() << RUN_BITS | peer.uid().value() >>> (Long.SIZE - RUN_BITS);
    }

    @Override
    public Set<PeerName> wanted(Map<PeerName, Long> differing) {
        Set<PeerName> neighbours = new HashSet<>();
        peers.topology().self().connections().forEach(connection -> neighbours.add(connection.remote()));
        Set<PeerName> wanted = new TreeSet<>();
        int ofNeighbours = 0;
        for (Map.Entry<PeerName, Long> theirs : differing.entrySet()) {
            PeerName owner = theirs.getKey();
            boolean newer =
                    theirs.getValue() >>> RUN_BITS >= digest(known(owner).summary()) >>> RUN_BITS;
            boolean inTransit = neighbours.contains(owner) && peers.broadcastsChanges(owner);
            if (newer && (!inTransit || ofNeighbours++ < MAX_NEIGHBOUR_REQUESTS)) {
                wanted.add(owner);
            }
        }
        return wanted;
    }

    @Override
    public Optional<GossipData> parts(Set<PeerName> owners) {
        return Optional.of(new Changes(peers.topology().describe(owners).stream()
                .map(peer -> new ChangeCodec.Entry(DescriptionChange.of(peer), peers.broadcastsChanges(peer.name())))
                .toList()));
    }

    /** Queued changes, one for each peer. The same data goes to many neighbours, so its encoding is cached. */
    private static final class Changes implements GossipData {
        private final Collection<ChangeCodec.Entry> entries;
        private @Nullable List<byte[]> encoding;

        Changes(Collection<ChangeCodec.Entry> entries) {
            this.entries = entries;
        }

        @Override
        public List<byte[]> encode() {
            if (encoding == null) {
                encoding = ChangeCodec.encode(entries);
            }
            return encoding;
        }

        @Override
        public GossipData merge(GossipData later) {
            Map<PeerName, ChangeCodec.Entry> all = new LinkedHashMap<>();
            for (Changes each : List.of(this, (Changes) later)) {
                each.entries.forEach(entry -> all.merge(entry.change().name(), entry, Changes::join));
            }
            return new Changes(all.values());
        }

        private static ChangeCodec.Entry join(ChangeCodec.Entry earlier, ChangeCodec.Entry later) {
            return isNewer(later.change().summary(), earlier.change().summary())
                    ? new ChangeCodec.Entry(earlier.change().then(later.change()), later.broadcasts())
                    : earlier;
        }
    }
}
