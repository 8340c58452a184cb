package io.fastdp.base.collect;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A table of limited size that several owners share. When it is full, the owner with the largest share loses its oldest
 * entry, so that no owner can displace the entries of a more modest one. Not thread-safe.
 *
 * @param <O> the owner
 * @param <K> the key, which is unique within one owner's entries
 * @param <V> the value
 */
public final class FairTable<O, K, V> {
    /** A value with its owner and key. The weight is how much of the capacity it takes. */
    public record Entry<O, K, V>(O owner, K key, V value, int weight) {}

    private final class Share {
        private final Map<K, Entry<O, K, V>> entries = new LinkedHashMap<>();
        private int weight;
    }

    private final int capacity;
    private final Map<O, Share> shares = new HashMap<>();
    private int weight;

    public FairTable(int capacity) {
        this.capacity = capacity;
    }

    /** Adds or replaces an entry, which becomes its owner's newest. Returns the entries that were evicted for it. */
    public List<Entry<O, K, V>> put(Entry<O, K, V> entry) {
        remove(entry.owner(), entry.key());
        Share share = shares.computeIfAbsent(entry.owner(), owner -> new Share());
        share.entries.put(entry.key(), entry);
        share.weight += entry.weight();
        weight += entry.weight();
        List<Entry<O, K, V>> evicted = new ArrayList<>();
        while (weight > capacity) {
            Share largest = Collections.max(shares.values(), Comparator.comparingInt(each -> each.weight));
            Entry<O, K, V> oldest = largest.entries.values().iterator().next();
            remove(oldest.owner(), oldest.key());
            evicted.add(oldest);
        }
        return evicted;
    }

    /** How much of the capacity is taken. */
    public int weight() {
        return weight;
    }

    /** Removes an entry, and returns its value. */
    public Optional<V> remove(O owner, K key) {
        Share share = shares.get(owner);
        Entry<O, K, V> entry = share == null ? null : share.entries.remove(key);
        if (share == null || entry == null) {
            return Optional.empty();
        }
        share.weight -= entry.weight();
        weight -= entry.weight();
        if (share.entries.isEmpty()) {
            shares.remove(owner);
        }
        return Optional.of(entry.value());
    }

    /** A copy of one owner's entries, with the oldest first. */
    public List<Entry<O, K, V>> entries(O owner) {
        Share share = shares.get(owner);
        return share == null ? List.of() : List.copyOf(share.entries.values());
    }

    /** A copy of all entries, with each owner's oldest first. */
    public List<Entry<O, K, V>> entries() {
        return shares.values().stream()
                .flatMap(share -> share.entries.values().stream())
                .toList();
    }
}
