package io.fastdp.guard.gossip;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.mesh.wire.ProtocolException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces the addresses that this node holds, and receives those of the other nodes. A change is broadcast as a delta,
 * and the mesh's checksums repair a lost one. Thread-safe; no method blocks.
 */
public final class OwnerGossip implements ComparedGossiper {
    /** Name of the channel. */
    public static final String CHANNEL = "fastdp-owners";

    /** How long a node's addresses stay its own after its last announcement. It is also the maximum clock skew. */
    static final Duration LIFETIME = Duration.ofDays(1);

    /** The interval at which an unchanged announcement is renewed. */
    static final Duration RENEWAL = Duration.ofHours(1);

    /** The maximum number of addresses of all nodes. They take 7 MiB. */
    private static final int MAX_ADDRESSES = 300_000;

    /** A connection that cannot send loses the oldest updates beyond this number. */
    private static final int MAX_QUEUED = Topology.MOST_PEERS;

    private static final Logger LOG = LoggerFactory.getLogger(OwnerGossip.class);

    private final PeerName self;
    private final InstantSource clock;
    private final Runnable onChange;
    private final Map<PeerName, Announcement> nodes = new HashMap<>();
    private int addressCount;
    private boolean warned;

    private record Announcement(long version, RankedAddresses addresses) {
        static final Announcement NONE = new Announcement(OwnerUpdate.WHOLE, RankedAddresses.EMPTY);
    }

    /**
     * Starts with what an earlier agent knew.
     *
     * @param saved the payloads of that agent's {@link #complete} state
     * @param onChange runs on the mesh loop after an update has arrived; must not block
     */
    public OwnerGossip(PeerName self, List<byte[]> saved, InstantSource clock, Runnable onChange) {
        this.self = self;
        this.clock = clock;
        this.onChange = onChange;
        saved.forEach(payload -> decode(payload).forEach(this::merge));
    }

    /** Returns the addresses of the other nodes, and forgets expired announcements. */
    public synchronized Map<PeerName, RankedAddresses> others() {
        long now = clock.millis();
        if (nodes.values().removeIf(each -> !isCurrent(each.version(), now))) {
            addressCount = nodes.values().stream()
                    .mapToInt(each -> each.addresses().size())
                    .sum();
        }
        Map<PeerName, RankedAddresses> others = new HashMap<>(Maps.transformValues(nodes, Announcement::addresses));
        others.remove(self);
        return others;
    }

    /**
     * Replaces this node's addresses. This also corrects an announcement of an earlier agent that a peer has sent back.
     *
     * @return the message to broadcast; empty if the last announcement still holds
     */
    public synchronized Optional<GossipData> announce(RankedAddresses addresses) {
        Announcement last = nodes.getOrDefault(self, Announcement.NONE);
        long now = clock.millis();
        if (addresses.equals(last.addresses()) && now - last.version() < RENEWAL.toMillis()) {
            return Optional.empty();
        }
        long version = Math.max(now, last.version() + 1);
        put(self, new Announcement(version, addresses));
        Map<Address, Long> changes = addresses.changesSince(last.addresses());
        // Checksums do not pass agents of earlier releases, so a renewal must not depend on an earlier message.
        return changes.isEmpty() || changes.size() >= addresses.size()
                ? parts(Set.of(self))
                : batch(List.of(new OwnerUpdate(self, version, last.version(), changes)));
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) {
        // The channel has no unicasts.
    }

    /** Also relays a delta whose base is missing here, because the peers further on may have it. */
    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        List<OwnerUpdate> updates = decode(payload).stream().filter(this::isNew).toList();
        receive(updates);
        return batch(updates);
    }

    @Override
    public Optional<GossipData> onGossip(byte[] payload) {
        return batch(receive(decode(payload)));
    }

    @Override
    public synchronized Optional<GossipData> complete() {
        return parts(nodes.keySet());
    }

    @Override
    public synchronized Map<PeerName, Long> digests() {
        return new HashMap<>(Maps.transformValues(nodes, Announcement::version));
    }

    @Override
    public synchronized Set<PeerName> wanted(Map<PeerName, Long> differing) {
        return Set.copyOf(Maps.filterEntries(differing, each -> isNew(each.getKey(), each.getValue()))
                .keySet());
    }

    /** Each node's addresses are unpacked only while they are encoded. */
    @Override
    public synchronized Optional<GossipData> parts(Set<PeerName> owners) {
        List<Supplier<OwnerUpdate>> parts = new ArrayList<>();
        for (PeerName node : owners) {
            Announcement known = nodes.get(node);
            if (known != null) {
                parts.add(() -> new OwnerUpdate(
                        node,
                        known.version(),
                        OwnerUpdate.WHOLE,
                        known.addresses().toMap()));
            }
        }
        return Batch.of(parts);
    }

    /** The neighbour may only have relayed a malformed message, so its connection stays. */
    private List<OwnerUpdate> decode(byte[] payload) {
        try {
            return OwnerCodec.decode(payload);
        } catch (ProtocolException e) {
            warnOnce(String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    /** Returns the updates that were applied. */
    private List<OwnerUpdate> receive(List<OwnerUpdate> updates) {
        List<OwnerUpdate> applied = updates.stream().filter(this::merge).toList();
        if (!applied.isEmpty()) {
            onChange.run();
        }
        return applied;
    }

    private synchronized boolean merge(OwnerUpdate update) {
        Announcement known = nodes.getOrDefault(update.node(), Announcement.NONE);
        Announcement base = update.base() == OwnerUpdate.WHOLE ? Announcement.NONE : known;
        if (!isNew(update) || update.base() != base.version()) {
            return false;
        }
        RankedAddresses next = base.addresses().with(update.ranks());
        if (next.size() > OwnerCodec.MAX_ADDRESSES
                || addressCount - known.addresses().size() + next.size() > MAX_ADDRESSES
                || (nodes.size() >= Topology.MOST_PEERS && !nodes.containsKey(update.node()))) {
            warnOnce("there is no room for the " + next.size() + " addresses of " + update.node()
                    + ", so they are not guarded");
            return false;
        }
        put(update.node(), new Announcement(update.version(), next));
        return true;
    }

    private void put(PeerName node, Announcement next) {
        Announcement before = nodes.put(node, next);
        addressCount += next.addresses().size()
                - (before == null ? 0 : before.addresses().size());
    }

    private boolean isNew(OwnerUpdate update) {
        return isNew(update.node(), update.version());
    }

    private synchronized boolean isNew(PeerName node, long version) {
        return version > nodes.getOrDefault(node, Announcement.NONE).version() && isCurrent(version, clock.millis());
    }

    private static boolean isCurrent(long version, long now) {
        return Math.abs(now - version) <= LIFETIME.toMillis();
    }

    private synchronized void warnOnce(String reason) {
        if (!warned) {
            warned = true;
            LOG.warn("Ignored a message on channel {}: {}", CHANNEL, reason);
        }
    }

    private static Optional<GossipData> batch(List<OwnerUpdate> updates) {
        return Batch.of(updates.stream()
                .<Supplier<OwnerUpdate>>map(update -> () -> update)
                .toList());
    }

    /** Updates that are queued for a neighbour, in order. */
    private record Batch(List<Supplier<OwnerUpdate>> updates) implements GossipData {
        static Optional<GossipData> of(List<Supplier<OwnerUpdate>> updates) {
            return updates.isEmpty() ? Optional.empty() : Optional.of(new Batch(updates));
        }

        @Override
        public List<byte[]> encode() {
            return OwnerCodec.encode(Lists.transform(updates, Supplier::get));
        }

        @Override
        public GossipData merge(GossipData later) {
            List<Supplier<OwnerUpdate>> all = new ArrayList<>(updates);
            if (later instanceof Batch batch) {
                all.addAll(batch.updates);
            }
            return new Batch(List.copyOf(all.subList(Math.max(0, all.size() - MAX_QUEUED), all.size())));
        }
    }
}
