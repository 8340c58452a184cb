package io.fastdp.ipam.service;

import io.fastdp.mesh.peer.PeerName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds out when a starting peer has compared its saved ring with those of enough neighbours. A journal from a restored
 * disk is intact, but lacks the ranges that the peer has given away since. The comparison sends no message of its own: a
 * new neighbour offers the digest of its state, or sends the state itself. Thread-safe.
 */
final class RingComparison {
    /** Gossip tells every running peer of a transfer, so a few neighbours suffice in a large cluster. */
    static final int MAX_NEEDED = 8;

    private final int needed;
    private final Runnable onEnd;
    private final Set<PeerName> compared = new HashSet<>();
    private final Set<Long> mergedDigests = new HashSet<>();
    /** A state that several neighbours offer is fetched from only one of them. */
    private final Map<Long, Set<PeerName>> offers = new HashMap<>();

    private boolean isOver;

    /**
     * @param others how many other peers are expected
     * @param onEnd runs once; must not block
     */
    RingComparison(int others, Runnable onEnd) {
        this.needed = Math.min(others, MAX_NEEDED);
        this.onEnd = onEnd;
    }

    /** Notes the digest of a neighbour's state, and that of our own at the same time. */
    synchronized void offered(PeerName neighbour, long digest, long ours) {
        if (digest == ours || mergedDigests.contains(digest)) {
            add(Set.of(neighbour));
        } else if (!isOver) {
            offers.computeIfAbsent(digest, any -> new HashSet<>()).add(neighbour);
        }
    }

    /** Notes a peer's ring that has been queued for the allocator. */
    synchronized void received(PeerName sender, long digest) {
        mergedDigests.add(digest);
        compared.add(sender);
        add(offers.getOrDefault(digest, Set.of()));
    }

    private void add(Set<PeerName> peers) {
        compared.addAll(peers);
        if (compared.size() >= needed) {
            end();
        }
    }

    /** Stops waiting. Idempotent. */
    synchronized void end() {
        if (!isOver) {
            isOver = true;
            onEnd.run();
        }
    }
}
