package io.fastdp.base.collect;

import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A hash table with linear probing, whose entries are kept in plain arrays instead of objects. Not thread-safe. */
public final class LinearProbingTable<K, V> {
    /** 2^64 divided by the golden ratio, for combining the parts of a key. */
    public static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private static final int MIN_SLOTS = 8;

    private final IntFunction<Slots<K, V>> allocator;
    private Slots<K, V> slots;
    private int capacity = MIN_SLOTS;
    private int size;

    /** The arrays that hold the entries. Keys and values are read only from slots in use. */
    public interface Slots<K, V> {
        long hash(K key);

        boolean isUsed(int slot);

        boolean hasKey(int slot, K key);

        K key(int slot);

        V value(int slot);

        /** The slot is free, or has this key already. */
        void set(int slot, K key, V value);

        void clear(int slot);
    }

    /** @param allocator creates a number of free slots */
    public LinearProbingTable(IntFunction<Slots<K, V>> allocator) {
        this.allocator = allocator;
        this.slots = allocator.apply(MIN_SLOTS);
    }

    public @Nullable V get(K key) {
        return valueAt(find(key));
    }

    /** Returns the previous value. */
    public @Nullable V put(K key, V value) {
        if (size >= capacity / 5 * 4) {
            grow();
        }
        int slot = find(key);
        V before = valueAt(slot);
        size += before == null ? 1 : 0;
        slots.set(slot, key, value);
        return before;
    }

    /** Returns the previous value. */
    public @Nullable V remove(K key) {
        int first = find(key);
        V before = valueAt(first);
        if (before != null) {
            slots.clear(first);
            size--;
            // The following entries are stored again, because a search ends at the first free slot.
            for (int slot = after(first); slots.isUsed(slot); slot = after(slot)) {
                move(slots, slot);
            }
        }
        return before;
    }

    public int size() {
        return size;
    }

    public Stream<Map.Entry<K, V>> entries() {
        return IntStream.range(0, capacity)
                .filter(slot -> slots.isUsed(slot))
                .mapToObj(slot -> Map.entry(slots.key(slot), slots.value(slot)));
    }

    private @Nullable V valueAt(int slot) {
        return slots.isUsed(slot) ? slots.value(slot) : null;
    }

    private int after(int slot) {
        return slot + 1 == capacity ? 0 : slot + 1;
    }

    /** The slot that has a key, or the free one where it would be stored. */
    private int find(K key) {
        // The capacity is part of the hash, or copying one table into a smaller one would fill it from one end.
        long hash = (slots.hash(key) + capacity) * SPREAD;
        hash = (hash ^ hash >>> Integer.SIZE) * SPREAD;
        int slot = (int) (((hash >>> Integer.SIZE) * capacity) >>> Integer.SIZE);
        while (slots.isUsed(slot) && !slots.hasKey(slot, key)) {
            slot = after(slot);
        }
        return slot;
    }

    private void grow() {
        Slots<K, V> old = slots;
        int oldCapacity = capacity;
        capacity += capacity / 3;
        slots = allocator.apply(capacity);
        for (int slot = 0; slot < oldCapacity; slot++) {
            if (old.isUsed(slot)) {
                move(old, slot);
            }
        }
    }

    private void move(Slots<K, V> from, int slot) {
        K key = from.key(slot);
        V value = from.value(slot);
        from.clear(slot);
        slots.set(find(key), key, value);
    }
}
