package io.fastdp.base.collect;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The arrays of a {@link LinearProbingTable} whose keys are numbers of 64 or 128 bits. */
final class PackedKeySlots<V> implements LinearProbingTable.Slots<PackedKey, V> {
    /** The elements per key. With 1, the high halves are not stored, and must be zero. */
    private final int width;

    private final long[] keys;

    /** Null in a free slot. */
    private final @Nullable Object[] values;

    PackedKeySlots(int width, int slots) {
        this.width = width;
        this.keys = new long[width * slots];
        this.values = new Object[slots];
    }

    private long high(int slot) {
        return width == 1 ? 0 : keys[width * slot + 1];
    }

    @Override
    public long hash(PackedKey key) {
        return key.high() * LinearProbingTable.SPREAD + key.low();
    }

    @Override
    public boolean isUsed(int slot) {
        return values[slot] != null;
    }

    @Override
    public boolean hasKey(int slot, PackedKey key) {
        return keys[width * slot] == key.low() && high(slot) == key.high();
    }

    @Override
    public PackedKey key(int slot) {
        return new PackedKey(high(slot), keys[width * slot]);
    }

    @Override
    @SuppressWarnings("unchecked") // Only set adds values.
    public V value(int slot) {
        return (V) Objects.requireNonNull(values[slot]);
    }

    @Override
    public void set(int slot, PackedKey key, V value) {
        keys[width * slot] = key.low();
        if (width > 1) {
            keys[width * slot + 1] = key.high();
        }
        values[slot] = value;
    }

    @Override
    public void clear(int slot) {
        values[slot] = null;
    }
}
