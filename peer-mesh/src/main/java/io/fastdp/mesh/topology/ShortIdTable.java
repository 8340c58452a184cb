package io.fastdp.mesh.topology;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Maps each {@link ShortId}, the 12 bits that stand for a peer in a VXLAN tunnel id, to that peer. If several peers
 * chose the same id, it belongs to the one with the lowest name. {@link #remaps} compares
 * two tables, and tells whether cached forwarding state must be discarded. Immutable.
 */
public final class ShortIdTable {
    private static final int RANDOM_TRIES = 10;

    private final NavigableMap<ShortId, PeerName> owners;

    private ShortIdTable(NavigableMap<ShortId, PeerName> owners) {
        this.owners = owners;
    }

    static ShortIdTable of(Collection<PeerDescription> peers) {
        return new ShortIdTable(new TreeMap<>()).with(peers);
    }

    /** Adds the claims of peers that have claimed no other short id. */
    ShortIdTable with(Collection<PeerDescription> peers) {
        NavigableMap<ShortId, PeerName> all = new TreeMap<>(owners);
        for (PeerDescription peer : peers) {
            peer.summary()
                    .shortId()
                    .ifPresent(shortId -> all.merge(shortId, peer.name(), (a, b) -> a.compareTo(b) <= 0 ? a : b));
        }
        return new ShortIdTable(all);
    }

    /** The peer that a tunnel id with this short id means. */
    public Optional<PeerName> owner(ShortId shortId) {
        return Optional.ofNullable(owners.get(shortId));
    }

    /**
     * Whether a short id that {@code previous} knew means another peer, or none, in this table. If so the overlay must
     * drop cached forwarding state.
     */
    public boolean remaps(ShortIdTable previous) {
        return !equals(previous)
                && previous.owners.entrySet().stream()
                        .anyMatch(entry -> !entry.getValue().equals(owners.get(entry.getKey())));
    }

    /** A short id without an owner: ten random tries, then a random one of all that are free; empty if none is. */
    public Optional<ShortId> chooseFree(RandomGenerator random) {
        for (int i = 0; i < RANDOM_TRIES; i++) {
            ShortId candidate = ShortId.of(random.nextInt(ShortId.COUNT));
            if (!owners.containsKey(candidate)) {
                return Optional.of(candidate);
            }
        }
        int free = ShortId.COUNT - owners.size();
        return free == 0 ? Optional.empty() : Optional.of(freeAt(random.nextInt(free)));
    }

    private ShortId freeAt(int position) {
        int left = position;
        for (int value = 0; value < ShortId.COUNT; value++) {
            ShortId candidate = ShortId.of(value);
            if (!owners.containsKey(candidate) && left-- == 0) {
                return candidate;
            }
        }
        throw new AssertionError("fewer than " + (position + 1) + " free short ids");
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ShortIdTable that && owners.equals(that.owners);
    }

    @Override
    public int hashCode() {
        return owners.hashCode();
    }

    @Override
    public String toString() {
        return owners.toString();
    }
}
