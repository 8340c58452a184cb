package io.fastdp.fixed.gossip;

import com.google.common.collect.Maps;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.Topology;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Keeps the newest {@link Announcement} of each node. The mesh's checksums repair a lost one. Thread-safe; never blocks. */
public final class AddressUseGossip implements ComparedGossiper {
    public static final String CHANNEL = "fastdp-fixed";

    /** How long a silent node's announcement counts. It is also the maximum clock skew. */
    static final Duration LIFETIME = Duration.ofDays(1);

    private static final Duration RENEWAL = Duration.ofHours(1);
    /** The limit for the payloads of all nodes, which is enough for 50,000 pods. */
    private static final int MAX_BYTES = 8 << 20;

    private final PeerName self;
    private final InstantSource clock;
    private final Runnable onChange;
    private final Map<PeerName, Announcement> nodes = new HashMap<>();
    private final Map<PeerName, Integer> sizes = new HashMap<>();

    private record Batch(Map<PeerName, Announcement> all) implements GossipData {
        @Override
        public List<byte[]> encode() {
            return all.values().stream().map(Announcement::encode).toList();
        }

        @Override
        public GossipData merge(GossipData later) {
            Map<PeerName, Announcement> both = new HashMap<>(all);
            both.putAll(((Batch) later).all());
            return new Batch(both);
        }
    }

    /** Starts without announcements. The action runs on the mesh loop after one has arrived, and must not block. */
    public AddressUseGossip(PeerName self, InstantSource clock, Runnable onChange) {
        this.self = self;
        this.clock = clock;
        this.onChange = onChange;
    }

    /** Returns the announcements of all nodes, including this one, and forgets expired ones. */
    public synchronized Map<PeerName, Announcement> all() {
        nodes.values().removeIf(each -> !isCurrent(each.version()));
        sizes.keySet().retainAll(nodes.keySet());
        return Map.copyOf(nodes);
    }

    /** Replaces this node's announcement, and returns the message to broadcast if it has changed or is due for renewal. */
    public synchronized Optional<GossipData> announce(long run, Cidr range, Set<AddressUse> uses) {
        Announcement last = nodes.get(self);
        long now = clock.millis();
        if (last != null
                && last.equals(new Announcement(self, run, last.version(), range, uses))
                && now - last.version() < RENEWAL.toMillis()) {
            return Optional.empty();
        }
        nodes.put(
                self,
                new Announcement(self, run, last == null ? now : Math.max(now, last.version() + 1), range, uses));
        return parts(Set.of(self));
    }

    private boolean isCurrent(long version) {
        long now = clock.millis();
        return version > now - LIFETIME.toMillis() && version < now + LIFETIME.toMillis();
    }

    private boolean isNew(PeerName node, long version) {
        Announcement known = nodes.get(node);
        return isCurrent(version) && (known == null || version > known.version());
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) {
        // The channel has no unicasts.
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return onGossip(payload);
    }

    @Override
    public synchronized Optional<GossipData> onGossip(byte[] payload) {
        Optional<Announcement> news = Announcement.decode(payload)
                .filter(each -> isNew(each.node(), each.version()) && hasRoom(each.node(), payload.length));
        news.ifPresent(each -> {
            nodes.put(each.node(), each);
            sizes.put(each.node(), payload.length);
            onChange.run();
        });
        return news.flatMap(each -> parts(Set.of(each.node())));
    }

    private boolean hasRoom(PeerName node, int size) {
        int used = sizes.values().stream().mapToInt(Integer::intValue).sum() - sizes.getOrDefault(node, 0);
        return used + size <= MAX_BYTES && (nodes.containsKey(node) || nodes.size() < Topology.MOST_PEERS);
    }

    @Override
    public synchronized Optional<GossipData> complete() {
        return parts(nodes.keySet());
    }

    @Override
    public synchronized Map<PeerName, Long> digests() {
        return Map.copyOf(Maps.transformValues(nodes, Announcement::version));
    }

    @Override
    public synchronized Set<PeerName> wanted(Map<PeerName, Long> differing) {
        return Set.copyOf(Maps.filterEntries(differing, each -> isNew(each.getKey(), each.getValue()))
                .keySet());
    }

    @Override
    public synchronized Optional<GossipData> parts(Set<PeerName> owners) {
        Map<PeerName, Announcement> known = Map.copyOf(Maps.filterKeys(nodes, owners::contains));
        return known.isEmpty() ? Optional.empty() : Optional.of(new Batch(known));
    }
}
