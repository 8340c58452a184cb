package io.fastdp.policy.table;

import io.fastdp.netlink.nft.FieldValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The sorted, distinct keys of an nftables set, packed into one byte array to save memory: a node has many sets with
 * thousands of addresses, which rarely change. All keys have the same length. Immutable.
 */
public final class PackedKeys {
    private final int length;
    private final byte[] packed;
    private final int hash;

    private PackedKeys(int length, byte[] packed) {
        this.length = length;
        this.packed = packed;
        this.hash = Arrays.hashCode(packed);
    }

    /** These keys, all of one length in octets. */
    public static PackedKeys of(int length, Collection<FieldValue> keys) {
        FieldValue[] sorted = keys.toArray(FieldValue[]::new);
        Arrays.sort(sorted);
        byte[] packed = new byte[sorted.length * length];
        int at = 0;
        for (int i = 0; i < sorted.length; i++) {
            if (sorted[i].length() != length) {
                throw new IllegalArgumentException("key " + sorted[i] + " does not have " + length + " octets");
            }
            if (i == 0 || !sorted[i].equals(sorted[i - 1])) {
                System.arraycopy(sorted[i].octets(), 0, packed, at, length);
                at += length;
            }
        }
        return new PackedKeys(length, at == packed.length ? packed : Arrays.copyOf(packed, at));
    }

    public int size() {
        return packed.length / length;
    }

    /** The key at an index in the sort order. */
    public FieldValue get(int index) {
        return FieldValue.of(Arrays.copyOfRange(packed, index * length, (index + 1) * length));
    }

    public List<FieldValue> toList() {
        return IntStream.range(0, size()).mapToObj(this::get).toList();
    }

    /** The index of a key, or {@code -1 - index} of its insertion point. */
    int find(FieldValue key) {
        int low = 0;
        int high = size() - 1;
        byte[] octets = key.octets();
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(packed, middle * length, (middle + 1) * length, octets, 0, length);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1 - low;
    }

    public boolean contains(FieldValue key) {
        return key.length() == length && find(key) >= 0;
    }

    /**
     * These keys with some added (true) and others removed (false).
     *
     * @return this if nothing changes
     */
    public PackedKeys with(Map<FieldValue, Boolean> changes) {
        List<FieldValue> added = new ArrayList<>();
        List<FieldValue> removed = new ArrayList<>();
        changes.forEach((key, add) -> {
            if (contains(key) != add) {
                (add ? added : removed).add(key);
            }
        });
        if (added.isEmpty() && removed.isEmpty()) {
            return this;
        }
        return without(of(length, removed)).joined(of(length, added));
    }

    private PackedKeys without(PackedKeys removed) {
        byte[] left = new byte[packed.length - removed.packed.length];
        int from = 0;
        int to = 0;
        for (int i = 0; i < removed.size(); i++) {
            int index = find(removed.get(i)) * length;
            System.arraycopy(packed, from, left, to, index - from);
            to += index - from;
            from = index + length;
        }
        System.arraycopy(packed, from, left, to, packed.length - from);
        return new PackedKeys(length, left);
    }

    private PackedKeys joined(PackedKeys added) {
        byte[] all = new byte[packed.length + added.packed.length];
        int from = 0;
        int to = 0;
        for (int i = 0; i < added.size(); i++) {
            int index = (-1 - find(added.get(i))) * length;
            System.arraycopy(packed, from, all, to, index - from);
            to += index - from;
            from = index;
            System.arraycopy(added.packed, i * length, all, to, length);
            to += length;
        }
        System.arraycopy(packed, from, all, to, packed.length - from);
        return new PackedKeys(length, all);
    }

    /** Compares a key of this set with one of another. */
    int compare(int index, PackedKeys other, int otherIndex) {
        return Arrays.compareUnsigned(
                packed,
                index * length,
                (index + 1) * length,
                other.packed,
                otherIndex * length,
                (otherIndex + 1) * length);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PackedKeys keys
                && hash == keys.hash
                && length == keys.length
                && Arrays.equals(packed, keys.packed);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public String toString() {
        return size() <= 20 ? toList().toString() : size() + " keys";
    }
}
