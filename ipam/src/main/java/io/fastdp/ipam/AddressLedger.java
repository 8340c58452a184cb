package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorChange.AssignmentChanged;
import io.fastdp.ipam.AllocatorChange.AssignmentsCleared;
import io.fastdp.ipam.AllocatorChange.RingChanged;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.ipam.space.AddressSpace;
import io.fastdp.mesh.peer.PeerName;
import java.net.Inet4Address;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Holds the IP address allocator's three records and keeps them consistent: the ring (the map of which peer owns which
 * range), the local address space, and the assignment of each used address to an identifier such as a container id. It
 * also collects the changes since the last save. Not thread-safe.
 *
 * <p>The local address space is what this peer allocates from. It consists of our ranges in the ring, except those that
 * other peers have yet to confirm as ours. An address in use here may also lie outside the allocation range, or in
 * another peer's range. An address in another peer's range is called a stray.
 *
 * <p>Excluded addresses stay in the ring and in the space. They are not allocated, and do not count as free in the ring.
 */
final class AddressLedger {
    private final Span universe;
    private final AddressSpace space = new AddressSpace();
    private final UnconfirmedRanges unconfirmedRanges = new UnconfirmedRanges();
    private final SplitBrainPeers splitBrainPeers = new SplitBrainPeers();
    private final AddressQuarantine quarantine = new AddressQuarantine();
    private final RecentReleases recentReleases = new RecentReleases();
    private final Map<Inet4Address, String> fixedHolders = new HashMap<>();
    private final TreeSet<Long> strays = new TreeSet<>();
    /** Identifiers whose addresses have changed since the last save; may contain duplicates. */
    private final List<String> touched = new ArrayList<>();

    private AddressAssignments assignments = new AddressAssignments();
    private List<Cidr> excludedNetworks = List.of();
    private Optional<Cidr> fixedRange = Optional.empty();
    /** The excluded networks and the fixed range. */
    private List<Span> excluded = List.of();

    private Ring ring;
    private Ring savedRing;
    private Ring reported;
    private long outside;
    private boolean spaceChanged;
    private boolean structureChanged;
    private boolean outdated;
    private boolean comparing;
    private int outdatedChanges;
    /** Whether the next save must delete all saved holdings first. */
    private boolean forgotten;

    AddressLedger(Span universe, PeerName self) {
        this.universe = universe;
        this.ring = Ring.empty(universe, self);
        this.savedRing = ring;
        this.reported = ring;
    }

    Ring ring() {
        return ring;
    }

    AddressSpace space() {
        return space;
    }

    UnconfirmedRanges unconfirmedRanges() {
        return unconfirmedRanges;
    }

    SplitBrainPeers splitBrainPeers() {
        return splitBrainPeers;
    }

    AddressQuarantine quarantine() {
        return quarantine;
    }

    RecentReleases recentReleases() {
        return recentReleases;
    }

    PeerName self() {
        return ring.self();
    }

    Span universe() {
        return universe;
    }

    /** Addresses in use here that another peer owns, ascending. A copy. */
    SortedSet<Long> strays() {
        return new TreeSet<>(strays);
    }

    boolean isStray(long address) {
        return strays.contains(address);
    }

    boolean hasStrays() {
        return !strays.isEmpty();
    }

    /** Whether an address of our space within the span is in use. */
    boolean usesIn(Span span) {
        return space.usedIn(span).findAny().isPresent();
    }

    /** Replaces the networks whose addresses are not handed out. */
    void exclude(List<Cidr> networks) {
        excludedNetworks = List.copyOf(networks);
        excluded = Spans.join(Stream.concat(networks.stream(), fixedRange.stream())
                .map(Span::of)
                .toList());
        spaceChanged = true;
    }

    /** Sets the network whose addresses are not allocated, but can be claimed unless they have a holder. */
    void fix(Cidr range, Map<Inet4Address, Optional<String>> changedHolders) {
        changedHolders.forEach((address, holder) -> fixedHolders.compute(address, (key, old) -> holder.orElse(null)));
        if (!fixedRange.equals(Optional.of(range))) {
            fixedRange = Optional.of(range);
            exclude(excludedNetworks);
        }
    }

    Optional<Cidr> fixedRange() {
        return fixedRange;
    }

    Optional<String> fixedHolder(Inet4Address fixedAddress) {
        return Optional.ofNullable(fixedHolders.get(fixedAddress));
    }

    boolean hasExclusions() {
        return !excluded.isEmpty();
    }

    /** The excluded networks that share addresses with the span. */
    List<Cidr> exclusionsIn(Span span) {
        return excluded.isEmpty()
                ? List.of()
                : excludedNetworks.stream()
                        .filter(network -> Span.of(network).overlaps(span))
                        .toList();
    }

    /** The parts of the span that are not excluded, ascending. */
    List<Span> usable(Span span) {
        return excluded.isEmpty() ? List.of(span) : Spans.subtract(List.of(span), excluded);
    }

    /** How many of our addresses within the span are free and not excluded. */
    long usableFreeIn(Span span) {
        return usable(span).stream().mapToLong(space::freeIn).sum();
    }

    /** Replaces the ring. Addresses in use in lost ranges become strays, to be requested from their new owners. */
    void adopt(Ring next) {
        if (next.equals(ring)) {
            return;
        }
        ring = next;
        unconfirmedRanges.keepWithin(ring.ownedSpans());
        settle();
    }

    /** Recomputes the space after a change of the ring or of the ranges held back. */
    void settle() {
        strays.stream().filter(this::isOurs).map(Span::ofAddress).forEach(unconfirmedRanges::release);
        List<Span> wanted = Spans.subtract(ring.ownedSpans(), unconfirmedRanges.stale());
        List<Span> before = space.spans();
        Spans.subtract(before, wanted).forEach(this::lose);
        Spans.subtract(wanted, before).forEach(this::gain);
        spaceChanged = true;
        structureChanged = true;
    }

    /** Withholds the free addresses in these spans of ours until their ownership is confirmed. */
    void withhold(Collection<Span> spans, PeerName from, Instant now) {
        unconfirmedRanges.withhold(unused(spans), from, now);
        settle();
    }

    private List<Span> unused(Collection<Span> spans) {
        List<Span> free = new ArrayList<>();
        for (Span span : spans) {
            free.addAll(space.freeSpans(span));
            free.addAll(Spans.intersect(unconfirmedRanges.stale(), List.of(span)));
        }
        return Spans.join(free);
    }

    /**
     * The part of the span that may be given to another peer. While {@link SplitBrainPeers} may use our space, only
     * single addresses are given. So it is with excluded addresses, which the peer may be using already.
     */
    Optional<Span> donation(Span within) {
        if (comparing) {
            return Optional.empty();
        }
        if (within.size() == 1) {
            return space.donation(within);
        }
        return splitBrainPeers.isEmpty()
                ? space.donation(quarantine.subtractFrom(usable(within))).or(() -> space.donation(usable(within)))
                : Optional.empty();
    }

    /** Whether a new container could have this address of ours. */
    boolean isAvailable(long address) {
        return !isPaused() && space.isFree(address);
    }

    /** Whether other peers may be using any of our free addresses, so that none may be assigned yet. */
    boolean isPaused() {
        return comparing || !splitBrainPeers.isEmpty();
    }

    /** See {@link AllocatorEvent.ComparingRing}. */
    boolean isComparing() {
        return comparing;
    }

    void setComparing(boolean now) {
        comparing = now;
        spaceChanged = true;
    }

    /** How many of our unused addresses are temporarily withheld from allocation. */
    long held() {
        return Spans.size(unconfirmedRanges.stale()) + (splitBrainPeers.isEmpty() ? 0 : space.size() - space.used());
    }

    /** Takes the lowest free address in the span that is not excluded. Recently released and quarantined ones come last. */
    Optional<Cidr> allocate(Span within, String identifier, boolean container, int prefixLength, Instant now) {
        List<Span> unquarantined = quarantine.subtractFrom(usable(within));
        OptionalLong taken = space.allocate(recentReleases.subtractFrom(unquarantined, now));
        taken = taken.isPresent() ? taken : space.allocate(unquarantined);
        taken = taken.isPresent() ? taken : space.allocate(usable(within));
        if (taken.isEmpty()) {
            return Optional.empty();
        }
        Cidr address = new Cidr(Ipv4.ofLong(taken.getAsLong()), prefixLength);
        assignments.add(identifier, container, address);
        touched.add(identifier);
        return Optional.of(address);
    }

    /** Whether {@link #place} can record this address, which has no owner here, as in use. */
    boolean canPlace(long address) {
        return !isOurs(address) || space.isFree(address) || unconfirmedRanges.isStale(address);
    }

    /** Records an address that is in use; see {@link #canPlace}. */
    void place(String identifier, boolean container, Cidr address) {
        assignments.add(identifier, container, address);
        touched.add(identifier);
        occupy(Ipv4.toLong(address.address()));
    }

    /** Updates space and strays for an address that got an owner. */
    private void occupy(long address) {
        if (!universe.contains(address)) {
            outside++;
            return;
        }
        if (!isOurs(address)) {
            strays.add(address);
            return;
        }
        if (unconfirmedRanges.isStale(address)) {
            unconfirmedRanges.release(Span.ofAddress(address));
            settle();
        }
        if (!space.claim(address)) {
            throw new IllegalStateException("address " + Ipv4.format(address) + " of "
                    + assignments.ownerOf(address).orElse("an unknown identifier") + " is not free");
        }
    }

    /** Releases one address and returns whether the identifier had it. */
    boolean release(String identifier, long address, Instant now) {
        boolean had = assignments.remove(identifier, address);
        if (had) {
            touched.add(identifier);
            vacate(address, now);
        }
        return had;
    }

    /** Releases all addresses of an identifier and returns them. */
    List<Cidr> releaseAll(String identifier, Instant now) {
        List<Cidr> had = assignments.removeAll(identifier);
        if (!had.isEmpty()) {
            touched.add(identifier);
            had.forEach(address -> vacate(Ipv4.toLong(address.address()), now));
        }
        return had;
    }

    private void vacate(long address, Instant now) {
        if (!universe.contains(address)) {
            outside--;
        } else if (!strays.remove(address)) {
            space.free(address);
            quarantine.onReleased(address);
            recentReleases.onReleased(address, now);
            if (outdated || unconfirmedRanges.isSavedStateUnconfirmed()) {
                // Only unconfirmed records say that we own it; other peers may have allocated it since.
                withhold(List.of(Span.ofAddress(address)), PeerName.UNKNOWN, now);
            }
        }
    }

    /**
     * Updates our free counts in the ring, unless our records are unconfirmed: other peers may then know newer versions
     * of our entries.
     */
    void reportFree() {
        if (!ring.isEmpty() && !isUnconfirmed()) {
            Ring before = ring;
            ring = ring.reportFree(splitBrainPeers.isEmpty() ? this::usableFreeIn : span -> 0);
            structureChanged |= !ring.equals(before);
        }
    }

    /** Whether ring or space have changed since the last call, so that waiting requests should be tried again. */
    boolean takeSpaceChanged() {
        boolean was = spaceChanged;
        spaceChanged = false;
        return was;
    }

    /** Whether the ring has changed since the last call. */
    boolean takeRingChanged() {
        boolean news = !ring.equals(reported);
        reported = ring;
        return news;
    }

    /** The changes since the last call. */
    List<AllocatorChange> takeChanges() {
        List<AllocatorChange> changes = new ArrayList<>(touched.size() + 2);
        if (!ring.equals(savedRing)) {
            changes.add(new RingChanged(ring));
        }
        savedRing = ring;
        if (forgotten) {
            changes.add(new AssignmentsCleared());
        }
        forgotten = false;
        for (String identifier : touched.size() > 1 ? new LinkedHashSet<>(touched) : touched) {
            changes.add(new AssignmentChanged(identifier, assignments.of(identifier)));
        }
        touched.clear();
        return changes;
    }

    /** The addresses of each identifier: the records themselves, not a copy. */
    AddressAssignments assignments() {
        return assignments;
    }

    /** Restores a snapshot and takes ownership of its address assignments. */
    void restore(AllocatorSnapshot saved, Instant now) {
        ring = saved.ring().heldBy(ring.self());
        savedRing = saved.ring();
        setOutdated(saved.metadata().stale().stream().anyMatch(Span::isEmpty));
        unconfirmedRanges.withhold(saved.metadata().stale(), PeerName.UNKNOWN, now);
        splitBrainPeers.restore(saved.metadata(), now);
        unconfirmedRanges.keepWithin(ring.ownedSpans());
        settle();
        assignments = saved.assignments();
        assignments.addresses().forEach(this::occupy);
    }

    /** Records that a split-brain peer has requested all addresses that it uses. */
    void settle(PeerName splitBrainPeer) {
        spaceChanged |= splitBrainPeers.settle(splitBrainPeer);
    }

    /** Stops waiting for a split-brain peer that is gone or unreachable. */
    void giveUp(PeerName splitBrainPeer) {
        spaceChanged |= splitBrainPeers.giveUp(splitBrainPeer);
    }

    /** Marks all records as possibly older than those of other peers, and holds our free addresses back. */
    void markOutdated(Instant now) {
        setOutdated(true);
        withhold(ring.ownedSpans(), PeerName.UNKNOWN, now);
    }

    /** Whether the records may be older than those of other peers. */
    boolean isOutdated() {
        return outdated;
    }

    /** Whether other peers have yet to confirm the records, or some of our ranges. */
    boolean isUnconfirmed() {
        return outdated || !unconfirmedRanges.isEmpty();
    }

    /** All other owners have answered, so the ring is up to date. */
    void markCurrent() {
        setOutdated(false);
    }

    private void setOutdated(boolean now) {
        outdated = now;
        outdatedChanges++;
    }

    /** A counter that increases whenever the state saved in {@link AllocatorMetadata} may have changed. */
    int changes() {
        return outdatedChanges + unconfirmedRanges.changes() + splitBrainPeers.changes();
    }

    /** The unconfirmed ranges in their persisted form; an empty span means that all records are unconfirmed. */
    List<Span> unconfirmedSpans() {
        List<Span> stale = new ArrayList<>(unconfirmedRanges.stale());
        if (outdated) {
            stale.add(new Span(universe.start(), universe.start()));
        }
        return stale;
    }

    /** Frees all addresses in use here. */
    void clearAssignments() {
        assignments.addresses().forEach(address -> {
            if (!universe.contains(address)) {
                outside--;
            } else if (!strays.remove(address)) {
                space.free(address);
            }
        });
        assignments.clear();
        touched.clear();
        forgotten = true;
    }

    /** Clears a snapshot that cannot be used, and makes the next save overwrite it. */
    void forget(AllocatorSnapshot saved) {
        saved.assignments().clear();
        forgotten = true;
        savedRing = saved.ring();
    }

    /** Checks the invariants and returns the violation, if any. The ring is scanned only if it has changed. */
    Optional<String> fault() {
        long inUse = space.used() + strays.size() + outside;
        if (inUse != assignments.addresses().size()) {
            return Optional.of(
                    assignments.addresses().size() + " addresses have an owner, but " + inUse + " are in use");
        }
        if (!structureChanged) {
            return Optional.empty();
        }
        structureChanged = false;
        if (ring.isEmpty()) {
            return space.size() == 0
                    ? Optional.empty()
                    : Optional.of("there is space without a ring: " + space.spans());
        }
        Optional<String> violation = ring.check();
        List<Span> all = new ArrayList<>(unconfirmedRanges.stale());
        all.addAll(space.spans());
        List<Span> ours = Spans.join(ring.ownedSpans());
        boolean same = Spans.join(all).equals(ours) && Spans.size(all) == Spans.size(ours);
        return violation.or(
                () -> same ? Optional.empty() : Optional.of("the ring gives us " + ours + ", but the space is " + all));
    }

    private boolean isOurs(long address) {
        return ring.isOwner(ring.self(), address);
    }

    private void gain(Span span) {
        space.add(span);
        List<Long> back = new ArrayList<>(strays.subSet(span.start(), span.end()));
        back.forEach(space::claim);
        strays.removeAll(back);
    }

    private void lose(Span span) {
        List<Long> used = space.usedIn(span).boxed().toList();
        used.forEach(space::free);
        strays.addAll(used);
        space.remove(span);
    }
}
