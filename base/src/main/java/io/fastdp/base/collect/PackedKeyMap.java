package io.fastdp.base.collect;

import com.google.common.collect.Iterators;
import java.net.InetAddress;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A hash map with linear probing that stores its keys as numbers. An entry takes about 30 bytes beside its value, instead
 * of up to 150 in a {@link java.util.HashMap}. Values must not be null, and the views are read-only. Not thread-safe.
 */
public final class PackedKeyMap<K, V> extends AbstractMap<K, V> {
    private static final int MIN_SLOTS = 8;

    /** 2^64 divided by the golden ratio. */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private final Class<K> keyType;
    private final Function<K, PackedKey> pack;
    private final Function<PackedKey, K> unpack;

    /** The two halves of each slot's key. */
    private long[] keys = new long[2 * MIN_SLOTS];

    /** Null in a free slot. */
    private @Nullable Object[] values = new Object[MIN_SLOTS];

    private int size;

    private PackedKeyMap(Class<K> keyType, Function<K, PackedKey> pack, Function<PackedKey, K> unpack) {
        this.keyType = keyType;
        this.pack = pack;
        this.unpack = unpack;
    }

    public static <V> Map<InetAddress, V> ofAddresses() {
        return new PackedKeyMap<>(InetAddress.class, PackedKey::of, PackedKey::toAddress);
    }

    /** A map whose keys each stand for one number. */
    public static <K, V> Map<K, V> ofNumbers(Class<K> keyType, ToLongFunction<K> pack, LongFunction<K> unpack) {
        return new PackedKeyMap<>(
                keyType, key -> new PackedKey(0, pack.applyAsLong(key)), key -> unpack.apply(key.low()));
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
        while (values[slot] != null && (keys[2 * slot] != high || keys[2 * slot + 1] != low)) {
            slot = after(slot);
        }
        return slot;
    }

    private int find(Object key) {
        PackedKey packed = pack.apply(keyType.cast(key));
        return find(packed.high(), packed.low());
    }

    private @Nullable V store(long high, long low, Object value) {
        int slot = find(high, low);
        V before = valueAt(slot);
        size += before == null ? 1 : 0;
        keys[2 * slot] = high;
        keys[2 * slot + 1] = low;
        values[slot] = value;
        return before;
    }

    @SuppressWarnings("unchecked") // Only put adds values.
    private @Nullable V valueAt(int slot) {
        return (V) values[slot];
    }

    @Override
    public @Nullable V get(Object key) {
        return keyType.isInstance(key) ? valueAt(find(key)) : null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public @Nullable V put(K key, V value) {
        if (size >= values.length / 5 * 4) {
            grow();
        }
        PackedKey packed = pack.apply(key);
        return store(packed.high(), packed.low(), Objects.requireNonNull(value));
    }

    private void grow() {
        long[] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        values = new Object[oldValues.length + oldValues.length / 3];
        keys = new long[2 * values.length];
        size = 0;
        for (int slot = 0; slot < oldValues.length; slot++) {
            Object value = oldValues[slot];
            if (value != null) {
                store(oldKeys[2 * slot], oldKeys[2 * slot + 1], value);
            }
        }
    }

    /** Stores the following keys again, because a search ends at the first free slot. */
    @Override
    public @Nullable V remove(Object key) {
        if (!keyType.isInstance(key)) {
            return null;
        }
        int first = find(key);
        V before = valueAt(first);
        int slot = first;
        for (V value = before; value != null; value = valueAt(slot)) {
            values[slot] = null;
            size--;
            if (slot != first) {
                store(keys[2 * slot], keys[2 * slot + 1], value);
            }
            slot = after(slot);
        }
        return before;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return Iterators.transform(
                        IntStream.range(0, values.length)
                                .filter(slot -> values[slot] != null)
                                .iterator(),
                        slot -> new SimpleImmutableEntry<>(
                                unpack.apply(new PackedKey(keys[2 * slot], keys[2 * slot + 1])),
                                Objects.requireNonNull(valueAt(slot))));
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}
