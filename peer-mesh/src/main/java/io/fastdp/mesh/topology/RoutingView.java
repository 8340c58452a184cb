package io.fastdp.mesh.topology;

import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Computes this peer's unicast and broadcast routes through the mesh by breadth-first search. An instance uses either
 * all connections, or only the established ones, which can carry container traffic. Each peer's neighbours are held as
 * a bit set, so a search costs a few word operations per peer.
 */
final class RoutingView {
    private final PeerIndex index;
    private final BitSet[] edges;

    /** Whether a connection is left out because only one end reports it. */
    private final boolean oneSided;

    private final int self;

    /** For each peer the neighbour that leads to it, or {@link PeerIndex#ABSENT}; this peer leads to itself. */
    private final int[] firstHops;

    private final BitSet reached;

    private final AtomicReferenceArray<@Nullable List<PeerName>> broadcasts;
    private volatile @Nullable NavigableMap<PeerName, PeerName> nextHops;

    private RoutingView(PeerIndex index, BitSet[] edges, boolean oneSided, int self) {
        this.index = index;
        this.edges = edges;
        this.oneSided = oneSided;
        this.self = self;
        this.reached = single(self);
        this.firstHops = searchUnicast(reached);
        this.broadcasts = new AtomicReferenceArray<>(index.size());
    }

    static RoutingView all(Adjacency adjacency) {
        return new RoutingView(
                adjacency.index(), adjacency.all(), false, adjacency.index().self());
    }

    static RoutingView established(Adjacency adjacency) {
        BitSet[] mutual = adjacency.mutual();
        boolean oneSided = !Arrays.equals(mutual, adjacency.established());
        return new RoutingView(
                adjacency.index(), mutual, oneSided, adjacency.index().self());
    }

    /** The routes of another peer over the same edges. */
    RoutingView at(PeerName peer) {
        int number = index.of(peer);
        if (number == PeerIndex.ABSENT) {
            throw new IllegalArgumentException("no routes of " + peer + ", which is not in the topology");
        }
        return new RoutingView(index, edges, oneSided, number);
    }

    Optional<PeerName> nextHop(PeerName destination) {
        int hop = firstHop(destination);
        return hop == PeerIndex.ABSENT || hop == self ? Optional.empty() : Optional.of(index.name(hop));
    }

    boolean reaches(PeerName destination) {
        return firstHop(destination) != PeerIndex.ABSENT;
    }

    boolean hasOneSidedConnection() {
        return oneSided;
    }

    private int firstHop(PeerName destination) {
        int number = index.of(destination);
        return number == PeerIndex.ABSENT ? PeerIndex.ABSENT : firstHops[number];
    }

    NavigableMap<PeerName, PeerName> nextHops() {
        NavigableMap<PeerName, PeerName> known = nextHops;
        if (known == null) {
            NavigableMap<PeerName, PeerName> table = new TreeMap<>();
            for (int to = 0; to < firstHops.length; to++) {
                if (firstHops[to] != PeerIndex.ABSENT) {
                    table.put(index.name(to), to == self ? PeerName.UNKNOWN : index.name(firstHops[to]));
                }
            }
            known = Collections.unmodifiableNavigableMap(table);
            nextHops = known;
        }
        return known;
    }

    List<PeerName> notAdjacentTo(PeerName peer) {
        BitSet all = new BitSet(index.size());
        all.set(0, index.size());
        return notAdjacentTo(peer, all);
    }

    List<PeerName> reachedButNotAdjacentTo(PeerName peer) {
        return notAdjacentTo(peer, (BitSet) reached.clone());
    }

    private List<PeerName> notAdjacentTo(PeerName peer, BitSet candidates) {
        int number = index.of(peer);
        if (number != PeerIndex.ABSENT) {
            candidates.clear(number);
            candidates.andNot(edges[number]);
        }
        return names(candidates);
    }

    List<PeerName> broadcast(PeerName source) {
        int from = index.of(source);
        if (from == PeerIndex.ABSENT) {
            return List.of();
        }
        List<PeerName> known = broadcasts.get(from);
        if (known == null) {
            known = searchBroadcast(from);
            broadcasts.set(from, known);
        }
        return known;
    }

    /** Breadth first from this peer; a peer inherits the first hop of the one that discovered it. Adds to {@code seen}. */
    private int[] searchUnicast(BitSet seen) {
        int[] firstHop = new int[index.size()];
        Arrays.fill(firstHop, PeerIndex.ABSENT);
        firstHop[self] = self;
        BitSet level = single(self);
        BitSet fresh = new BitSet(index.size());
        while (!level.isEmpty()) {
            BitSet next = new BitSet(index.size());
            for (int at = level.nextSetBit(0); at >= 0 && !isAll(seen); at = level.nextSetBit(at + 1)) {
                fresh.or(edges[at]);
                fresh.andNot(seen); // which includes the previous content
                for (int to = fresh.nextSetBit(0); to >= 0; to = fresh.nextSetBit(to + 1)) {
                    firstHop[to] = at == self ? to : firstHop[at];
                }
                seen.or(fresh);
                next.or(fresh);
            }
            level = next;
        }
        return firstHop;
    }

    /**
     * Breadth first from the source until this peer would be processed. Each neighbour not discovered by then gets the
     * broadcast from this peer only: all peers make the same search with the same result.
     */
    private List<PeerName> searchBroadcast(int source) {
        BitSet seen = single(source);
        BitSet level = single(source);
        BitSet unserved = unseen(self, seen);
        while (!level.isEmpty()) {
            BitSet next = new BitSet(index.size());
            for (int at = level.nextSetBit(0); at >= 0; at = level.nextSetBit(at + 1)) {
                if (at == self) {
                    return names(unserved);
                }
                unserved.andNot(edges[at]);
                if (unserved.isEmpty()) {
                    return List.of();
                }
                next.or(edges[at]);
            }
            next.andNot(seen);
            seen.or(next);
            level = next;
        }
        return List.of();
    }

    private boolean isAll(BitSet peers) {
        return peers.nextClearBit(0) >= index.size();
    }

    private BitSet unseen(int at, BitSet seen) {
        BitSet fresh = (BitSet) edges[at].clone();
        fresh.andNot(seen);
        return fresh;
    }

    private BitSet single(int number) {
        BitSet set = new BitSet(index.size());
        set.set(number);
        return set;
    }

    private List<PeerName> names(BitSet numbers) {
        if (numbers.isEmpty()) {
            return List.of();
        }
        List<PeerName> names = new ArrayList<>(numbers.cardinality());
        numbers.stream().mapToObj(index::name).forEach(names::add);
        return List.copyOf(names);
    }
}
