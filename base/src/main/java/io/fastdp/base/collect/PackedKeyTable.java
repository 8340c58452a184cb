package io.fastdp.base.collect;

import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A hash table with linear probing whose keys are numbers of 64 or 128 bits. Not thread-safe. */
final class PackedKeyTable<V> {
    private static final int MIN_SLOTS = 8;

    /** 2^64 divided by the golden ratio. */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    /** Whether the high halves of the keys are stored; otherwise they must be zero. */
    private final boolean wide;

    /** The key of each slot, in one or two elements. */
    private long[] keys;

    /** Null in a free slot. */
    private @Nullable Object[] values;

    private int size;

    PackedKeyTable(boolean wide) {
        this(wide, MIN_SLOTS);
    }

    private PackedKeyTable(boolean wide, int slots) {
        this.wide = wide;
        this.keys = new long[wide ? 2 * slots : slots];
        this.values = new Object[slots];
    }

    private long highAt(int slot) {
        return wide ? keys[2 * slot] : 0;
    }

    private long lowAt(int slot) {
        return keys[wide ? 2 * slot + 1 : slot];
    }

    @SuppressWarnings("unchecked") // Only put adds values.
    private @Nullable V valueAt(int slot) {
        return (V) values[slot];
    }

    private int after(int slot) {
        return slot + 1 == values.length ? 0 : slot + 1;
    }

    /** The slot that has a key, or the free one where it would be stored. */
    private int find(long high, long low) {
        // The table's size is part of the hash, or copying one table into a smaller one would fill it from one end.
        long hash = (high * SPREAD + low + values.length) * SPREAD;
        hash = (hash ^ hash >>> Integer.SIZE) * SPREAD;
        int slot = (int) (((hash >>> Integer.SIZE) * values.length) >>> Integer.SIZE);
        while (values[slot] != null && (lowAt(slot) != low || highAt(slot) != high)) {
            slot = after(slot);
        }
        return slot;
    }

    private @Nullable V store(long high, long low, V value) {
        int slot = find(high, low);
        V before = valueAt(slot);
        size += before == null ? 1 : 0;
        if (wide) {
            keys[2 * slot] = high;
            keys[2 * slot + 1] = low;
        } else {
            keys[slot] = low;
        }
        values[slot] = value;
        return before;
    }

    @Nullable
    V get(PackedKey key) {
        return valueAt(find(key.high(), key.low()));
    }

    @Nullable
    V put(PackedKey key, V value) {
        if (size >= values.length / 5 * 4) {
            grow();
        }
        return store(key.high(), key.low(), value);
    }

    private void grow() {
        PackedKeyTable<V> larger = new PackedKeyTable<>(wide, values.length + values.length / 3);
        for (int slot = 0; slot < values.length; slot++) {
            V value = valueAt(slot);
            if (value != null) {
                larger.store(highAt(slot), lowAt(slot), value);
            }
        }
        keys = larger.keys;
        values = larger.values;
    }

    /** Stores the following keys again, because a search ends at the first free slot. */
    @Nullable
    V remove(PackedKey key) {
        int first = find(key.high(), key.low());
        V before = valueAt(first);
        int slot = first;
        for (V value = before; value != null; value = valueAt(slot)) {
            values[slot] = null;
            size--;
            if (slot != first) {
                store(highAt(slot), lowAt(slot), value);
            }
            slot = after(slot);
        }
        return before;
    }

    int size() {
        return size;
    }

    <E> Stream<E> entries(BiFunction<PackedKey, V, E> entry) {
        return IntStream.range(0, values.length)
                .filter(slot -> values[slot] != null)
                .mapToObj(slot ->
                        entry.apply(new PackedKey(highAt(slot), lowAt(slot)), Objects.requireNonNull(valueAt(slot))));
    }
}
