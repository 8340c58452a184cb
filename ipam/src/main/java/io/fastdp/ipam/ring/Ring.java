package io.fastdp.ipam.ring;

import io.fastdp.ipam.address.Span;
import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One peer's copy of the address ring, the replicated map (a CRDT) that divides the IP allocation range among the
 * peers. Each entry names the first address of a range, called its token, and the peer that owns the range.
 *
 * <p>A ring is immutable: every operation returns a new ring, or {@code this} if nothing changes. Each operation
 * validates its result, but a ring from elsewhere may be invalid; see {@link #check}.
 *
 * <p>Entries are never removed, and adjacent ranges are never joined. Copies that have seen the same changes therefore
 * agree, in whatever order the changes arrived.
 *
 * @param universe the allocation range, called the universe below
 * @param self the peer that holds this copy
 * @param seeds the peers among which the universe was divided at first, ascending; empty until known
 * @param entries ascending by token; empty until the universe is divided
 */
public record Ring(Span universe, PeerName self, List<PeerName> seeds, List<RingEntry> entries) {
    /** What a transfer adds to the versions, so that it outranks changes that have not arrived here. */
    public static final long TRANSFER_STEP = 100;

    /**
     * What to add when another peer than the owner transfers the space: the owner may have changed an entry more than a
     * hundred times unseen, at thousands of allocations a second. Any larger step is compatible with Weave Net.
     */
    public static final long TAKE_OVER_STEP = 1 << 24;

    /** Copies the lists. */
    public Ring {
        seeds = List.copyOf(seeds);
        entries = List.copyOf(entries);
    }

    /** As in any record, but fast for the same object, which is compared at each event. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Ring ring
                        && universe.equals(ring.universe)
                        && self.equals(ring.self)
                        && seeds.equals(ring.seeds)
                        && entries.equals(ring.entries));
    }

    @Override
    public int hashCode() {
        return Objects.hash(universe, self, seeds, entries);
    }

    /** A ring that has not been divided. */
    public static Ring empty(Span universe, PeerName self) {
        return new Ring(universe, self, List.of(), List.of());
    }

    /** Whether the universe has not been divided. */
    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Returns the same ring as another peer's copy. */
    public Ring heldBy(PeerName peer) {
        return peer.equals(self) ? this : new Ring(universe, peer, seeds, entries);
    }

    /**
     * Divides this empty ring. The result is the same on every peer that is given the same peers.
     *
     * @throws IllegalArgumentException if there are no peers
     * @throws IllegalStateException if the ring is not empty
     */
    public Ring divide(Collection<PeerName> peers) {
        if (!isEmpty()) {
            throw new IllegalStateException("the ring has been divided already, among " + seeds);
        }
        if (peers.isEmpty()) {
            throw new IllegalArgumentException("no peers to divide " + universe + " among");
        }
        List<PeerName> ascending = peers.stream().distinct().sorted().toList();
        return new Ring(universe, self, ascending, RingDivision.of(universe, ascending)).requireValid();
    }

    /** The invariant that this ring violates, if any, in Weave Net's wording. */
    public Optional<String> check() {
        return RingInvariants.check(this);
    }

    /** The universe cut at the tokens, in address order; nothing while the ring is empty. */
    public List<Segment> segments() {
        if (isEmpty()) {
            return List.of();
        }
        List<Segment> segments = new ArrayList<>(entries.size() + 1);
        RingEntry last = entries.getLast();
        if (entries.get(0).token() > universe.start()) {
            segments.add(new Segment(new Span(universe.start(), entries.get(0).token()), last));
        }
        for (int i = 0; i < entries.size(); i++) {
            long end = i + 1 < entries.size() ? entries.get(i + 1).token() : universe.end();
            segments.add(new Segment(new Span(entries.get(i).token(), end), entries.get(i)));
        }
        return List.copyOf(segments);
    }

    /** The ranges of the holder in address order; the one that wraps in two pieces, neighbours not joined. */
    public List<Span> ownedSpans() {
        return spansOf(self);
    }

    /** The ranges of a peer in address order; the one that wraps in two pieces, neighbours not joined. */
    public List<Span> spansOf(PeerName peer) {
        return segments().stream()
                .filter(segment -> segment.entry().peer().equals(peer))
                .map(Segment::span)
                .toList();
    }

    /** The owner of the address; empty outside the universe and while the ring is empty. */
    public Optional<PeerName> ownerOf(long address) {
        return universe.contains(address) && !isEmpty()
                ? Optional.of(entryCovering(address).peer())
                : Optional.empty();
    }

    /** Whether the address is in a range of this peer. */
    public boolean isOwner(PeerName peer, long address) {
        return ownerOf(address).filter(peer::equals).isPresent();
    }

    /** Whether one of these peers seeded the ring or owns a range of it. */
    public boolean involves(Predicate<PeerName> peers) {
        return seeds.stream().anyMatch(peers)
                || entries.stream().map(RingEntry::peer).anyMatch(peers);
    }

    /** How many addresses each peer owns. */
    public SortedMap<PeerName, Long> shares() {
        SortedMap<PeerName, Long> shares = new TreeMap<>();
        segments()
                .forEach(segment ->
                        shares.merge(segment.entry().peer(), segment.span().size(), Long::sum));
        return shares;
    }

    /**
     * How many free addresses the others last reported for their ranges that touch {@code within}, zeros left out: the
     * peers to ask for space. A range counts as a whole, and the last one always counts if it begins before the end, as
     * in Weave Net.
     */
    public SortedMap<PeerName, Long> freeAtOthers(Span within) {
        SortedMap<PeerName, Long> offers = new TreeMap<>();
        for (int i = 0; i < entries.size(); i++) {
            RingEntry entry = entries.get(i);
            boolean last = i + 1 == entries.size();
            boolean touches =
                    entry.token() < within.end() && (last || entries.get(i + 1).token() > within.start());
            if (touches && entry.free() > 0 && !entry.peer().equals(self)) {
                offers.merge(entry.peer(), entry.free(), Long::sum);
            }
        }
        return offers;
    }

    /**
     * Gives addresses to another peer.
     *
     * @throws IllegalArgumentException unless all of them are the holder's own
     */
    public Ring grant(Span span, PeerName to) {
        return new RangeGrant(this, span, to).apply();
    }

    /**
     * Sets the free counts of the holder's ranges to what {@code freeIn} finds in them, and raises the version where it
     * differs. May be called as seldom as before each message: what happens in between needs no version of its own.
     */
    public Ring reportFree(ToLongFunction<Span> freeIn) {
        SortedMap<Long, Long> free = new TreeMap<>();
        for (Segment segment : segments()) {
            if (segment.entry().peer().equals(self)) {
                free.merge(segment.entry().token(), freeIn.applyAsLong(segment.span()), Long::sum);
            }
        }
        return replaceAll(entry -> {
            long count = free.getOrDefault(entry.token(), entry.free());
            return count == entry.free() ? entry : entry.withFree(count).withVersion(entry.version() + 1);
        });
    }

    /**
     * Transfers all ranges of one peer to another and raises their versions by {@code step}. A range whose version is
     * at its maximum is not transferred, because other peers would ignore the change.
     */
    public Ring transfer(PeerName from, PeerName to, long step) {
        return replaceAll(entry -> entry.peer().equals(from) && entry.version() < RingEntry.MAX_VERSION
                ? entry.ownedBy(to, entry.version() + step)
                : entry);
    }

    /**
     * The peer that gets the holder's space when it leaves: the first other owner in ring order that the mesh knows;
     * else another peer that it knows; else any owner; else any peer. Empty if there is no other peer.
     *
     * @param known whether the mesh knows a peer
     * @param nicknamed all known peers, also unreachable ones
     */
    public Optional<PeerName> heir(Predicate<PeerName> known, Collection<PeerName> nicknamed) {
        List<PeerName> owners =
                entries.stream().map(RingEntry::peer).filter(this::canInherit).toList();
        List<PeerName> others =
                nicknamed.stream().filter(this::canInherit).sorted().toList();
        return Stream.of(owners.stream().filter(known), others.stream().filter(known), owners.stream(), others.stream())
                .flatMap(candidates -> candidates)
                .findFirst();
    }

    /**
     * Merges a received ring into this one. To accept it even where addresses are in use, pass {@code span -> false}:
     * the allocator must then request the addresses that it wants to keep from their new owner.
     *
     * @param allocatedHere whether some address of a span is in use here
     * @param nickName the nickname of a peer, empty if unknown
     */
    public MergeResult merge(Ring received, Predicate<Span> allocatedHere, Function<PeerName, String> nickName) {
        return new RingMerger(this, received, allocatedHere, nickName, true).merge();
    }

    /**
     * Like {@link #merge}, for a copy that may lack later changes by its holder. It raises no version of the holder's
     * entries, since that version may already be in use for giving the range away.
     */
    public MergeResult mergeIntoOld(Ring received, Predicate<Span> allocatedHere, Function<PeerName, String> nickName) {
        return new RingMerger(this, received, allocatedHere, nickName, false).merge();
    }

    /** How far it is from one token to the next, around the ring; the whole universe from a token to itself. */
    long distance(long from, long to) {
        return to > from ? to - from : universe.end() - from + to - universe.start();
    }

    /** The token after {@code address}, wrapping around; the ring must not be empty. */
    long nextToken(long address) {
        int at = indexOf(address) + 1;
        return entries.get(at % entries.size()).token();
    }

    /** The entry in whose range the address is; the ring must not be empty. */
    public RingEntry entryCovering(long address) {
        int at = indexOf(address);
        return entries.get(at >= 0 ? at : entries.size() - 1);
    }

    TreeMap<Long, RingEntry> byToken() {
        TreeMap<Long, RingEntry> map = new TreeMap<>();
        entries.forEach(entry -> map.put(entry.token(), entry));
        return map;
    }

    /** Returns this ring with other entries; throws {@link IllegalStateException} if they violate the invariants. */
    Ring with(Collection<RingEntry> changed) {
        return new Ring(universe, self, seeds, List.copyOf(changed)).requireValid();
    }

    private Ring replaceAll(UnaryOperator<RingEntry> change) {
        List<RingEntry> changed = entries.stream().map(change).toList();
        return changed.equals(entries) ? this : with(changed);
    }

    private Ring requireValid() {
        check().ifPresent(violation -> {
            throw new IllegalStateException("the change would break the ring: " + violation);
        });
        return this;
    }

    private boolean canInherit(PeerName peer) {
        return !peer.equals(self) && !peer.isUnknown();
    }

    /** The index of the last entry at or before {@code address}, -1 if there is none. */
    private int indexOf(long address) {
        int low = 0;
        int high = entries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).token() <= address) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /**
     * A contiguous part of the allocation range, with the entry that covers it. The range of the last entry has two
     * segments if the first token is not the start of the allocation range.
     *
     * @param span the addresses, never empty
     * @param entry the entry whose range they are in
     */
    public record Segment(Span span, RingEntry entry) {}
}
