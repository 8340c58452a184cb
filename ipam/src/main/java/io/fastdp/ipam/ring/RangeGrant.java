package io.fastdp.ipam.ring;

import io.fastdp.ipam.address.Span;
import io.fastdp.mesh.peer.PeerName;
import java.util.Map;
import java.util.TreeMap;

/**
 * Computes the new address ring (the map of range owners) when this peer gives a range of IP addresses to another peer.
 * At most two ring entries are added: one at the start of the range and one after its end. Each existing entry that
 * changes gets a higher version, so that it wins over the copies of other peers. An instance is used once.
 */
final class RangeGrant {
    private final Ring ring;
    private final Span span;
    private final PeerName to;
    private final TreeMap<Long, RingEntry> entries;

    RangeGrant(Ring ring, Span span, PeerName to) {
        this.ring = ring;
        this.span = span;
        this.to = to;
        this.entries = ring.byToken();
    }

    Ring apply() {
        requireOwned();
        long firstFree = Math.min(ring.distance(span.start(), nextToken(span.start())), span.size());
        giveFrom(span.start(), firstFree);
        entries.subMap(span.start(), false, span.end(), false)
                .replaceAll((token, entry) -> raised(entry).withFree(Math.min(entry.free(), span.end() - token)));
        closeAt(span.end() == ring.universe().end() ? ring.universe().start() : span.end());
        return ring.with(entries.values());
    }

    private void requireOwned() {
        if (span.isEmpty() || !ring.universe().contains(span) || ring.isEmpty()) {
            throw refused("is not part of " + ring.universe());
        }
        touching().values().forEach(entry -> {
            if (!entry.peer().equals(ring.self())) {
                throw refused("overlaps a range of another peer: " + entry);
            }
            if (entry.version() == RingEntry.MAX_VERSION) {
                // Nothing could outrank the copies which still say that it is ours.
                throw refused("overlaps an entry whose version is at its maximum: " + entry);
            }
        });
    }

    private Map<Long, RingEntry> touching() {
        Map<Long, RingEntry> touched = new TreeMap<>(entries.subMap(span.start(), span.end()));
        RingEntry first = ring.entryCovering(span.start());
        touched.put(first.token(), first);
        return touched;
    }

    private long nextToken(long address) {
        Long next = entries.higherKey(address);
        return next != null ? next : entries.firstKey();
    }

    private void giveFrom(long start, long free) {
        RingEntry before = ring.entryCovering(start);
        if (before.token() == start) {
            entries.put(start, raised(before).withFree(free));
        } else {
            entries.put(start, new RingEntry(start, to, 0, free));
            long left = ring.distance(before.token(), start);
            entries.put(before.token(), before.withVersion(before.version() + 1).withFree(left));
        }
    }

    /** Ends the granted range with a token of ours, if there is none. */
    private void closeAt(long end) {
        if (!entries.containsKey(end)) {
            entries.put(end, new RingEntry(end, ring.self(), 0, ring.distance(end, nextToken(end))));
        }
    }

    private RingEntry raised(RingEntry entry) {
        return entry.ownedBy(to, entry.version() + 1);
    }

    private IllegalArgumentException refused(String why) {
        return new IllegalArgumentException("cannot grant " + span + " to " + to + ": it " + why);
    }
}
