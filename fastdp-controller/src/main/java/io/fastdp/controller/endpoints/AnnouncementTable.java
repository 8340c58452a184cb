package io.fastdp.controller.endpoints;

import com.google.common.collect.Maps;
import io.fastdp.base.log.TableOverflow;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.Topology;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table of a gossip channel on which each node announces its own state. It keeps each node's newest announcement for a
 * day, and the mesh's checksums repair a lost one. A subclass adds the wire format. Thread-safe; no method blocks.
 *
 * @param <T> the immutable content of an announcement
 */
public abstract class AnnouncementTable<T> implements ComparedGossiper {
    /** How long a silent node's announcement counts. It is also the maximum clock skew. */
    public static final Duration LIFETIME = Duration.ofDays(1);

    /** The interval at which an unchanged announcement is renewed. */
    public static final Duration RENEWAL = Duration.ofHours(1);

    private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(AnnouncementTable.class);

    protected final PeerName self;
    private final String channel;
    private final InstantSource clock;
    private final int capacity;
    private final Map<PeerName, Entry<T>> nodes = new HashMap<>();
    private final TableOverflow overflow;
    private int used;
    private long generation;
    private long expiredAt;
    private boolean warned;

    /**
     * A node's announcement.
     *
     * @param version its time, in milliseconds since 1970
     * @param size its share of the table's capacity
     */
    public record Entry<T>(long version, T content, int size) {}

    /** @param limit the capacity with its unit, for the operator */
    protected AnnouncementTable(String channel, PeerName self, InstantSource clock, int capacity, String limit) {
        this.channel = channel;
        this.self = self;
        this.clock = clock;
        this.capacity = capacity;
        this.overflow = new TableOverflow(channel + " announcements", limit, clock);
    }

    public final TableOverflow overflow() {
        return overflow;
    }

    /** Returns a copy of the announcements of all nodes, including this one, and forgets expired ones. */
    public final synchronized Map<PeerName, T> all() {
        expire();
        return new HashMap<>(Maps.transformValues(nodes, Entry::content));
    }

    /** A number that grows when an announcement changes, or within a minute after one has expired. */
    public final synchronized long generation() {
        if (Math.abs(clock.millis() - expiredAt) >= EXPIRY_INTERVAL.toMillis()) {
            expire();
        }
        return generation;
    }

    private void expire() {
        expiredAt = clock.millis();
        if (nodes.values().removeIf(each -> !isCurrent(each.version()))) {
            used = nodes.values().stream().mapToInt(Entry::size).sum();
            generation++;
        }
    }

    protected final synchronized Optional<Entry<T>> entry(PeerName node) {
        return Optional.ofNullable(nodes.get(node));
    }

    /**
     * Replaces this node's announcement if it has changed or is due for renewal, and then returns its version. This also
     * corrects an announcement of an earlier agent that a peer has sent back.
     *
     * @param content makes the content for a version
     */
    protected final synchronized Optional<Long> renew(LongFunction<T> content, int size) {
        Entry<T> last = nodes.get(self);
        long now = clock.millis();
        if (last != null
                && now - last.version() < RENEWAL.toMillis()
                && last.content().equals(content.apply(last.version()))) {
            return Optional.empty();
        }
        long version = last == null ? now : Math.max(now, last.version() + 1);
        put(self, new Entry<>(version, content.apply(version), size));
        return Optional.of(version);
    }

    /** Stores a received announcement. Returns false if it is not new, or if the table has no room for it. */
    protected final synchronized boolean accept(PeerName node, Entry<T> received) {
        if (!isNew(node, received.version())) {
            return false;
        }
        int needed = used - entry(node).map(Entry::size).orElse(0) + received.size();
        if (needed > capacity || (nodes.size() >= Topology.MOST_PEERS && !nodes.containsKey(node))) {
            refuse(node);
            return false;
        }
        put(node, received);
        return true;
    }

    /** Reports that an announcement is too large for the table. */
    protected final void refuse(PeerName node) {
        overflow.record("the addresses of " + node + " are not protected");
    }

    private void put(PeerName node, Entry<T> next) {
        generation++;
        Entry<T> before = nodes.put(node, next);
        used += next.size() - (before == null ? 0 : before.size());
    }

    protected final boolean isNew(PeerName node, long version) {
        return isCurrent(version) && version > entry(node).map(Entry::version).orElse(0L);
    }

    private boolean isCurrent(long version) {
        long now = clock.millis();
        return version >= now - LIFETIME.toMillis() && version <= now + LIFETIME.toMillis();
    }

    /** Logs the first message that is dropped. The neighbour may only have relayed it, so its connection stays. */
    protected final synchronized void warnOnce(String reason) {
        if (!warned) {
            warned = true;
            LOG.warn("Ignored a message on channel {}: {}", channel, reason);
        }
    }

    @Override
    public final void onUnicast(PeerName source, byte[] payload) {
        // These channels have no unicasts.
    }

    @Override
    public final synchronized Optional<GossipData> complete() {
        return parts(nodes.keySet());
    }

    @Override
    public final synchronized Map<PeerName, Long> digests() {
        return new HashMap<>(Maps.transformValues(nodes, Entry::version));
    }

    @Override
    public final synchronized Map<PeerName, Long> digestsOf(Set<PeerName> owners) {
        return owners.stream()
                .filter(nodes::containsKey)
                .collect(Collectors.toMap(
                        owner -> owner,
                        owner -> Objects.requireNonNull(nodes.get(owner)).version()));
    }

    @Override
    public final Set<PeerName> wanted(Map<PeerName, Long> differing) {
        return Set.copyOf(Maps.filterEntries(differing, each -> isNew(each.getKey(), each.getValue()))
                .keySet());
    }
}
