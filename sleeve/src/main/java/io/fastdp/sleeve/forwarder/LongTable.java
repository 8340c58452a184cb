package io.fastdp.sleeve.forwarder;

import org.jspecify.annotations.Nullable;

/**
 * A hash map with primitive {@code long} keys and open addressing, whose lookups allocate nothing. It is filled before
 * it is shared, and immutable afterwards.
 */
final class LongTable<V> {
    /**
     * 2^64 divided by the golden ratio. Multiplication spreads consecutive numbers, such as addresses of containers.
     */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private final long[] keys;
    private final @Nullable Object[] values;
    private final int shift;
    private int size;

    /** @param most largest number of keys; at least half of the places stay free */
    LongTable(int most) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(most, 1)) + 1;
        keys = new long[1 << bits];
        values = new Object[1 << bits];
        shift = Long.SIZE - bits;
    }

    void put(long key, V value) {
        int place = place(key);
        size += values[place] == null ? 1 : 0;
        keys[place] = key;
        values[place] = value;
    }

    /** Whether another key needs a {@link #copy}. */
    boolean isFull() {
        return 2 * (size + 1) >= keys.length;
    }

    /** A copy that is not shared yet, with room for this many more keys. */
    @SuppressWarnings("unchecked") // Only put stores.
    LongTable<V> copy(int more) {
        LongTable<V> copy = new LongTable<>(size + more);
        if (copy.keys.length == keys.length) {
            System.arraycopy(keys, 0, copy.keys, 0, keys.length);
            System.arraycopy(values, 0, copy.values, 0, values.length);
            copy.size = size;
            return copy;
        }
        for (int place = 0; place < keys.length; place++) {
            V value = (V) values[place];
            if (value != null) {
                copy.put(keys[place], value);
            }
        }
        return copy;
    }

    /** Removes a key, and inserts the keys that follow it again, because a search ends at the first free place. */
    @SuppressWarnings("unchecked") // Only put stores.
    void remove(long key) {
        int place = place(key);
        for (V value = (V) values[place]; value != null; value = (V) values[place]) {
            values[place] = null;
            size--;
            if (keys[place] != key) {
                put(keys[place], value);
            }
            place = (place + 1) & (keys.length - 1);
        }
    }

    @SuppressWarnings("unchecked") // Only put stores.
    @Nullable
    V get(long key) {
        return (V) values[place(key)];
    }

    /** The index of a key, or where it would be stored. */
    private int place(long key) {
        int place = (int) ((key * SPREAD) >>> shift);
        while (values[place] != null && keys[place] != key) {
            place = (place + 1) & (keys.length - 1);
        }
        return place;
    }
}
