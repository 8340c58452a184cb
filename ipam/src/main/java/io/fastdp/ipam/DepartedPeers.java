package io.fastdp.ipam;

import io.fastdp.ipam.gossip.DepartureNotice;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks the peers that an operator or Kubernetes has declared permanently gone, so that their IP address ranges can be
 * taken over. The declaration may have been made on this peer or on another. Not thread-safe.
 *
 * <p>It also tracks the other peers that existed at the time of the declaration, called the remaining peers. The
 * departed peer may have given a range to any of them, so each must be queried before a takeover, even if it is
 * unreachable. Both sets of peers are persisted, so that this rule also holds after a restart.
 */
final class DepartedPeers {
    /** How long a dead peer may appear reachable: the mesh detects the failure later than Kubernetes does. */
    private static final Duration FAILURE_DETECTION_TIME = Duration.ofMinutes(3);

    /** How long to keep announcing that a peer without space is gone: other peers may be waiting for its answer. */
    private static final Duration RETENTION = Duration.ofMinutes(15);

    private final Map<PeerName, Declaration> gone = new TreeMap<>();
    /** Those of {@link #gone} whose space was taken over. */
    private final Set<PeerName> withoutSpace = new HashSet<>();

    private final Set<PeerName> remaining = new TreeSet<>();
    private int changes;
    /** Declarations reported by other peers and not accepted yet. */
    private final Map<PeerName, DepartureNotice> reported = new TreeMap<>();

    /** The unreachable peers that others have declared gone, whether or not this peer has a part in the takeover. */
    private final SequencedSet<PeerName> heardOf = new LinkedHashSet<>();

    /**
     * One declaration.
     *
     * @param since when it was made
     * @param until when the peer may still seem reachable
     */
    private record Declaration(Instant since, Instant until) {}

    /** The peers declared gone, as long as another peer may not know and give them space. Ascending; a live view. */
    Set<PeerName> gone() {
        return Collections.unmodifiableSet(gone.keySet());
    }

    /** The peers that must answer before space is taken over. Ascending; a live view. */
    Set<PeerName> remaining() {
        return Collections.unmodifiableSet(remaining);
    }

    /** A counter that increases whenever either set may have changed. */
    int changes() {
        return changes;
    }

    void restore(AllocatorMetadata saved, Predicate<PeerName> ownsSpace, Instant now) {
        saved.gone().forEach(peer -> gone.put(peer, new Declaration(now, now.plus(FAILURE_DETECTION_TIME))));
        saved.gone().stream().filter(ownsSpace.negate()).forEach(withoutSpace::add);
        remaining.addAll(saved.remaining());
        changes++;
    }

    /** Declares a peer gone while these others exist; returns whether that is new. */
    boolean add(PeerName peer, Collection<PeerName> existing, Instant now) {
        return add(peer, existing, new Declaration(now, now.plus(FAILURE_DETECTION_TIME)));
    }

    private boolean add(PeerName peer, Collection<PeerName> existing, Declaration declaration) {
        boolean news = gone.put(peer, declaration) == null;
        withoutSpace.remove(peer);
        reported.remove(peer);
        remaining.addAll(existing);
        remaining.removeAll(gone.keySet());
        changes++;
        return news;
    }

    /** Records a declaration that another peer reports. */
    void recordReport(PeerName peer, DepartureNotice notice) {
        if (!gone.containsKey(peer)) {
            reported.put(peer, notice);
        }
    }

    void hearOf(PeerName peer) {
        if (heardOf.add(peer) && heardOf.size() > ShortId.COUNT) {
            heardOf.removeFirst();
        }
    }

    /** All peers that are declared gone, here or elsewhere. */
    Set<PeerName> declared() {
        Set<PeerName> all = new HashSet<>(heardOf);
        all.addAll(gone.keySet());
        return Set.copyOf(all);
    }

    Set<PeerName> reported() {
        return Set.copyOf(reported.keySet());
    }

    void reject(PeerName peer) {
        reported.remove(peer);
    }

    /** Accepts a reported declaration, which ends as soon as that peer is reachable. */
    void accept(PeerName peer, Instant now) {
        DepartureNotice notice = reported.getOrDefault(peer, DepartureNotice.NONE);
        add(peer, notice.remaining(), new Declaration(now, now));
    }

    /** Returns the declarations to gossip: those about unreachable peers. */
    DepartureNotice toAnnounce(Predicate<PeerName> reachable) {
        if (gone.isEmpty()) {
            return DepartureNotice.NONE;
        }
        Set<PeerName> notice = gone.keySet().stream().filter(reachable.negate()).collect(Collectors.toSet());
        return notice.isEmpty() ? DepartureNotice.NONE : new DepartureNotice(notice, remaining);
    }

    /** The peer's space was taken over, here or elsewhere. */
    void takenOver(PeerName peer) {
        withoutSpace.add(peer);
    }

    /** Forgets peers that are reachable again after their space was taken over: they join like new ones. */
    void meet(Set<PeerName> reachable) {
        heardOf.removeAll(reachable);
        removeIf(peer -> withoutSpace.contains(peer) && reachable.contains(peer));
    }

    /** Peers that must be unreachable by this time if they are gone. */
    List<PeerName> overdue(Instant now) {
        return matching(declaration -> !now.isBefore(declaration.until()));
    }

    /** Peers declared gone so long ago that all others know. */
    List<PeerName> expired(Instant now) {
        return matching(declaration -> !now.isBefore(declaration.since().plus(RETENTION)));
    }

    private List<PeerName> matching(Predicate<Declaration> which) {
        return gone.entrySet().stream()
                .filter(entry -> which.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    void remove(PeerName peer) {
        remaining.remove(peer);
        removeIf(peer::equals);
    }

    private void removeIf(Predicate<PeerName> which) {
        gone.keySet().removeIf(which);
        withoutSpace.retainAll(gone.keySet());
        if (gone.isEmpty()) {
            remaining.clear();
        }
        changes++;
    }
}
