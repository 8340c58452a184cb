package io.fastdp.mesh.gossip;

import io.fastdp.mesh.peer.PeerName;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A {@link Gossiper} whose state can be synchronized between neighbouring peers by comparing hashes instead of sending
 * all of it (anti-entropy). The state is divided into parts, one for each peer, which is called the part's owner. Each
 * part has a hash, its digest. Changes of the state are broadcast.
 *
 * <p>A neighbour that supports the comparison never gets the complete state, only the parts that it lacks. The mesh
 * also does not relay gossip from one such neighbour to another. Neighbours without that support are served as by any
 * {@code Gossiper}.
 */
public interface ComparedGossiper extends Gossiper {
    /** The owner of a part that belongs to no single peer. */
    PeerName SHARED = PeerName.UNKNOWN;

    /** A number for each owner that changes with its part, and is the same at all peers that have it; 0 for an empty part. */
    Map<PeerName, Long> digests();

    /** Whether a part is still compared after its owner has left the mesh; by default it is not. */
    default boolean outlivesOwners() {
        return false;
    }

    /** The {@link #digests} of those of these owners that have one. */
    default Map<PeerName, Long> digestsOf(Set<PeerName> owners) {
        Map<PeerName, Long> some = new LinkedHashMap<>(digests());
        some.keySet().retainAll(owners);
        return some;
    }

    /** These owners' parts, which the neighbour receives by {@link #onGossip}; empty if there are none. */
    Optional<GossipData> parts(Set<PeerName> owners);

    /** Which parts to ask a neighbour for, given those of its digests that differ from ours; by default all. */
    default Set<PeerName> wanted(Map<PeerName, Long> differing) {
        return differing.keySet();
    }

    /** Tells of the digests that a neighbour has offered, as it does on each new connection; by default ignored. */
    default void onOffer(PeerName neighbour, Map<PeerName, Long> digests) {}

    /** What a neighbour is sent with the periodic checksum, since no digest shows it; by default nothing. */
    default Optional<GossipData> reminder() {
        return Optional.empty();
    }

    /** Adds a number to a digest, in a way that depends on the order of numbers and that all releases share. */
    static long digest(long digest, long number) {
        long mixed = (digest + number + 1) * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ mixed >>> 32) * 0xbf58476d1ce4e5b9L;
        return mixed ^ mixed >>> 29;
    }
}
