package io.fastdp.ipam;

import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Remembers which peers have asked this peer for a specific IP address and did not get it, so that they can be given
 * the address once it becomes free here. Not thread-safe.
 *
 * <p>A request may show that the requesting peer already uses the address. That is assumed if the peer repeats the
 * request, or sends it to us although we do not own the address. Such a peer gets the address before anyone else, even
 * while it is unreachable. The request ends when the peer withdraws it, or stays reachable without repeating it.
 */
final class RequestedAddresses {
    /** How long a request that was not repeated stays valid. */
    private static final Duration SINGLE_REQUEST_TTL = Duration.ofSeconds(60);
    /** A peer that uses an address of ours requests it on every tick, so this many ticks of silence are no message loss. */
    static final int MAX_SILENT_TICKS = 12;
    /** Far more addresses than two clusters that were joined by mistake both use. */
    private static final int MAX_ADDRESSES = 10_000;

    /** By address the peers that requested it, the latest last. */
    private final TreeMap<Long, LinkedHashMap<PeerName, Request>> wanted = new TreeMap<>();

    private Map<Long, Set<PeerName>> lasting = Map.of();
    private int changes;
    /** The change count at which {@link #lasting} was built. */
    private int listed;

    /**
     * One peer's request for one address.
     *
     * @param expiry empty if the peer is assumed to use the address
     * @param silentTicks the consecutive ticks on which the peer should have repeated the request
     */
    private record Request(Optional<Instant> expiry, int silentTicks) {}

    boolean isEmpty() {
        return wanted.isEmpty();
    }

    /** A counter that increases whenever the requests may have changed. */
    int changes() {
        return changes;
    }

    boolean contains(long address) {
        return wanted.containsKey(address);
    }

    void restore(Map<Long, Set<PeerName>> saved) {
        saved.forEach((address, peers) -> {
            LinkedHashMap<PeerName, Request> requesters = new LinkedHashMap<>();
            new TreeSet<>(peers).forEach(peer -> requesters.put(peer, new Request(Optional.empty(), 0)));
            wanted.put(address, requesters);
        });
        changes++;
    }

    /** Notes a request of a peer; {@code used} if it shows that the address is in use there. */
    void note(long address, PeerName peer, boolean used, Instant now) {
        if (wanted.size() >= MAX_ADDRESSES && !wanted.containsKey(address)) {
            return;
        }
        LinkedHashMap<PeerName, Request> requesters = wanted.computeIfAbsent(address, ignored -> new LinkedHashMap<>());
        boolean again = requesters.remove(peer) != null;
        Optional<Instant> expiry = used || again ? Optional.empty() : Optional.of(now.plus(SINGLE_REQUEST_TTL));
        requesters.put(peer, new Request(expiry, 0));
        changes++;
    }

    /** The requests for addresses in use, which are saved. */
    Map<Long, Set<PeerName>> lasting() {
        if (changes != listed) {
            Map<Long, Set<PeerName>> all = new TreeMap<>();
            wanted.forEach((address, requesters) -> requesters.forEach((peer, request) -> {
                if (request.expiry().isEmpty()) {
                    all.computeIfAbsent(address, ignored -> new TreeSet<>()).add(peer);
                }
            }));
            lasting = all;
            listed = changes;
        }
        return lasting;
    }

    /** Counts one tick for each request that its peer should repeat now, and restarts the count of the others. */
    void tick(BiPredicate<Long, PeerName> isRepetitionDue) {
        wanted.forEach((address, requesters) -> requesters.replaceAll((peer, request) ->
                new Request(request.expiry(), isRepetitionDue.test(address, peer) ? request.silentTicks() + 1 : 0)));
    }

    /** Forgets expired and fulfilled requests. */
    void prune(BiPredicate<Long, PeerName> fulfilled, Instant now) {
        wanted.forEach((address, requesters) -> requesters
                .entrySet()
                .removeIf(request -> fulfilled.test(address, request.getKey())
                        || request.getValue().silentTicks() > MAX_SILENT_TICKS
                        || request.getValue().expiry().filter(now::isAfter).isPresent()));
        wanted.values().removeIf(Map::isEmpty);
        changes++;
    }

    /** Forgets the requests of a peer that is gone. */
    void forget(PeerName peer) {
        prune((address, requester) -> requester.equals(peer), Instant.MIN);
    }

    /** Forgets a request that its peer has withdrawn. */
    void forget(long address, PeerName peer) {
        Map<PeerName, Request> requesters = wanted.get(address);
        if (requesters != null && requesters.remove(peer) != null) {
            wanted.remove(address, Map.of());
            changes++;
        }
    }

    List<Long> addresses() {
        return new ArrayList<>(wanted.keySet());
    }

    /** Removes the latest request for this address, of which there must be one, and returns its peer. */
    PeerName takeLatest(long address) {
        PeerName last =
                Objects.requireNonNull(wanted.get(address)).sequencedKeySet().removeLast();
        wanted.values().removeIf(Map::isEmpty);
        changes++;
        return last;
    }
}
