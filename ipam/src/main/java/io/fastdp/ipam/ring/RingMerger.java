package io.fastdp.ipam.ring;

import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.ipam.ring.MergeResult.Cause;
import io.fastdp.ipam.ring.MergeResult.Refused;
import io.fastdp.ipam.ring.MergeResult.Repair;
import io.fastdp.ipam.ring.MergeResult.Unchanged;
import io.fastdp.ipam.ring.MergeResult.Updated;
import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Merges another peer's copy of the address ring (the map of which peer owns which IP range) into the local copy, or
 * refuses it as a whole. Of two entries that start at the same address, the one with the higher version wins. An
 * instance is used once.
 *
 * <p>The copy is refused if the merge would take away an address that is in use here. This class tests exactly the
 * addresses that we would lose. Weave Net's test is less precise: it misses some of them, and it refuses some harmless
 * merges, such as every one that splits the last range of the ring.
 *
 * @param ownEntriesCurrent false if other peers may know newer versions of our own ranges
 */
record RingMerger(
        Ring ours,
        Ring received,
        Predicate<Span> allocatedHere,
        Function<PeerName, String> nickName,
        boolean ownEntriesCurrent) {
    MergeResult merge() {
        Optional<Refused> refused = incompatible().or(this::inconsistent);
        if (refused.isPresent()) {
            return refused.get();
        }
        if (isOld()) {
            return new Unchanged(ours);
        }
        boolean learnsSeeds = ours.seeds().isEmpty() && !received.isEmpty();
        Ring merged = new Ring(ours.universe(), ours.self(), learnsSeeds ? received.seeds() : ours.seeds(), union());
        return merged.equals(ours) ? new Unchanged(ours) : accept(merged);
    }

    /** Whether the received ring has nothing new, which is the usual case. */
    private boolean isOld() {
        int at = 0;
        for (RingEntry theirs : received.entries()) {
            while (at < ours.entries().size() && ours.entries().get(at).token() < theirs.token()) {
                at++;
            }
            if (at == ours.entries().size() || !isOld(theirs, ours.entries().get(at))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isOld(RingEntry theirs, RingEntry mine) {
        boolean same = theirs.version() == mine.version() && theirs.peer().equals(mine.peer());
        return theirs.token() == mine.token() && (same || theirs.version() < mine.version());
    }

    private MergeResult accept(Ring merged) {
        Optional<String> violation = merged.check();
        if (violation.isPresent()) {
            return new Refused(Cause.INVALID, "Merge of incoming data causes: " + violation.get());
        }
        List<Span> before = ours.ownedSpans();
        List<Span> after = merged.ownedSpans();
        List<Span> lost = Spans.subtract(before, after);
        for (Ring.Segment segment : lost.isEmpty() ? List.<Ring.Segment>of() : merged.segments()) {
            for (Span span : Spans.intersect(lost, List.of(segment.span()))) {
                if (allocatedHere.test(span)) {
                    return new Refused(Cause.IN_USE, takenFromUs(segment.entry()));
                }
            }
        }
        return new Updated(merged, repairs(merged), lost, Spans.subtract(after, before));
    }

    private Optional<Refused> incompatible() {
        Optional<String> violation = received.check();
        if (violation.isPresent()) {
            return Optional.of(new Refused(Cause.INVALID, violation.get()));
        }
        if (!ours.seeds().isEmpty()
                && !received.seeds().isEmpty()
                && !ours.seeds().equals(received.seeds())) {
            String text = "IP allocation was seeded by different peers (received: " + names(received.seeds())
                    + ", ours: " + names(ours.seeds()) + ")";
            return Optional.of(new Refused(Cause.OTHER_SEEDS, text));
        }
        if (!ours.universe().equals(received.universe())) {
            String text = "Incompatible IP allocation ranges (received: " + range(received.universe()) + ", ours: "
                    + range(ours.universe()) + ")";
            return Optional.of(new Refused(Cause.OTHER_UNIVERSE, text));
        }
        return Optional.empty();
    }

    /** Refuses another owner at the same version for a range of ours that is in use: versions cannot decide that. */
    private Optional<Refused> inconsistent() {
        for (RingEntry theirs : received.entries()) {
            Optional<RingEntry> own = local(theirs.token()).filter(this::isOurs);
            boolean contested = own.isPresent()
                    && own.get().version() == theirs.version()
                    && !own.get().peer().equals(theirs.peer());
            if (contested && rangeOf(theirs.token()).stream().anyMatch(allocatedHere)) {
                return Optional.of(new Refused(Cause.IN_USE, inconsistent(theirs)));
            }
        }
        return Optional.empty();
    }

    private List<RingEntry> union() {
        Map<Long, RingEntry> here = ours.byToken();
        Map<Long, RingEntry> there = received.byToken();
        SortedSet<Long> all = new TreeSet<>(here.keySet());
        all.addAll(there.keySet());
        List<Long> tokens = List.copyOf(all);
        List<RingEntry> merged = new ArrayList<>(tokens.size());
        for (int i = 0; i < tokens.size(); i++) {
            long token = tokens.get(i);
            long size = ours.distance(token, tokens.get((i + 1) % tokens.size()));
            merged.add(fitted(choose(here.get(token), there.get(token), size), size));
        }
        return merged;
    }

    /** At least one of the two must not be null. */
    private RingEntry choose(@Nullable RingEntry mine, @Nullable RingEntry theirs, long size) {
        if (mine == null || theirs == null) {
            return mine != null ? mine : Objects.requireNonNull(theirs);
        }
        if (mine.version() != theirs.version()) {
            boolean newer = mine.version() < theirs.version();
            if (ownEntriesCurrent && newer && isOurs(mine) && isOurs(theirs)) {
                // We set this version and lost it. Our records of our own range are right, and must outrank it.
                return mine.withVersion(theirs.version() + 1);
            }
            return newer ? theirs : mine;
        }
        if (mine.peer().equals(theirs.peer())) {
            return mine;
        }
        // Only as much as still fits is compared: else a second merge of the same ring could end otherwise.
        long more = Math.min(theirs.free(), size) - Math.min(mine.free(), size);
        // On a tie each Weave Net peer keeps its own entry, so they never agree. Here the lower name wins on all peers.
        return more > 0 || (more == 0 && theirs.peer().compareTo(mine.peer()) < 0) ? theirs : mine;
    }

    /**
     * Lowers the free count if the range was cut below it. Our own entry gets a new version with that: otherwise other
     * peers would keep the old count, which exceeds the range, and refuse every ring.
     */
    private RingEntry fitted(RingEntry entry, long size) {
        if (entry.free() <= size) {
            return entry;
        }
        RingEntry cut = entry.withFree(size);
        return ownEntriesCurrent && isOurs(entry) ? cut.withVersion(entry.version() + 1) : cut;
    }

    private List<Repair> repairs(Ring merged) {
        return received.entries().stream()
                .filter(theirs -> local(theirs.token())
                        .filter(mine -> isOurs(mine) && !isOurs(theirs) && mine.version() < theirs.version())
                        .isPresent())
                .map(theirs -> new Repair(theirs.token(), theirs.peer(), merged.nextToken(theirs.token())))
                .toList();
    }

    /** The reason to refuse an entry that takes addresses in use here: one of three Weave Net messages. */
    private String takenFromUs(RingEntry taker) {
        Optional<RingEntry> before = local(taker.token());
        if (before.isEmpty()) {
            return "Peer " + taker.peer() + " says it owns the IP range from " + Ipv4.format(taker.token())
                    + ", which I think I own";
        }
        if (before.get().version() == taker.version()) {
            return inconsistent(taker);
        }
        return "Received update for IP range I own at " + Ipv4.format(taker.token()) + " v"
                + before.get().version() + ": incoming message says owner " + taker.peer() + " v" + taker.version();
    }

    private String inconsistent(RingEntry theirs) {
        return "Inconsistent entries for " + Ipv4.format(theirs.token()) + ": owned by " + ours.self()
                + " but incoming message says " + theirs.peer();
    }

    private Optional<RingEntry> local(long token) {
        return ours.isEmpty()
                ? Optional.empty()
                : Optional.of(ours.entryCovering(token)).filter(entry -> entry.token() == token);
    }

    private List<Span> rangeOf(long token) {
        return ours.segments().stream()
                .filter(segment -> segment.entry().token() == token)
                .map(Ring.Segment::span)
                .toList();
    }

    private boolean isOurs(RingEntry entry) {
        return entry.peer().equals(ours.self());
    }

    private String names(List<PeerName> peers) {
        return peers.stream().map(this::name).collect(Collectors.joining(" ", "[", "]"));
    }

    private String name(PeerName peer) {
        String known = nickName.apply(peer);
        return known.isEmpty() ? peer.toString() : peer + "(" + known + ")";
    }

    private static String range(Span universe) {
        return universe.asCidr().map(Object::toString).orElseGet(universe::toString);
    }
}
