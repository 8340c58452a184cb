package io.fastdp.policy.table;

import io.fastdp.netlink.nft.FieldValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Distinct keys of one length in order, packed into one array: a node has many sets with thousands of addresses, which
 * rarely change. Immutable.
 */
public final class Keys {
    private final int length;
    private final byte[] packed;
    private final int hash;

    private Keys(int length, byte[] packed) {
        this.length = length;
        this.packed = packed;
        this.hash = Arrays.hashCode(packed);
    }

    /** These keys, all of one length in octets. */
    public static Keys of(int length, Collection<FieldValue> keys) {
        FieldValue[] sorted = keys.toArray(FieldValue[]::new);
        Arrays.sort(sorted);
        byte[] packed = new byte[sorted.length * length];
        int at = 0;
        for (int i = 0; i < sorted.length; i++) {
            if (sorted[i].length() != length) {
                throw new IllegalArgumentException("key " + sorted[i] + " has not " + length + " octets");
            }
            if (i == 0 || !sorted[i].equals(sorted[i - 1])) {
                System.arraycopy(sorted[i].octets(), 0, packed, at, length);
                at += length;
            }
        }
        return new Keys(length, at == packed.length ? packed : Arrays.copyOf(packed, at));
    }

    /** Of each key, in octets. */
    int length() {
        return length;
    }

    public int size() {
        return packed.length / length;
    }

    /** By its place in their order. */
    public FieldValue get(int place) {
        return FieldValue.of(Arrays.copyOfRange(packed, place * length, (place + 1) * length));
    }

    public List<FieldValue> toList() {
        return IntStream.range(0, size()).mapToObj(this::get).toList();
    }

    /** The place of a key, or {@code -1 - place} where it would be. */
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
     * @return this if nothing changes by that
     */
    public Keys with(Map<FieldValue, Boolean> changes) {
        List<FieldValue> added = new ArrayList<>();
        Set<FieldValue> removed = new HashSet<>();
        changes.forEach((key, add) -> {
            if (contains(key) != add) {
                if (add) {
                    added.add(key);
                } else {
                    removed.add(key);
                }
            }
        });
        if (added.isEmpty() && removed.isEmpty()) {
            return this;
        }
        return without(of(length, removed)).joined(of(length, added));
    }

    private Keys without(Keys removed) {
        byte[] left = new byte[packed.length - removed.packed.length];
        int from = 0;
        int to = 0;
        for (int i = 0; i < removed.size(); i++) {
            int place = find(removed.get(i)) * length;
            System.arraycopy(packed, from, left, to, place - from);
            to += place - from;
            from = place + length;
        }
        System.arraycopy(packed, from, left, to, packed.length - from);
        return new Keys(length, left);
    }

    private Keys joined(Keys added) {
        byte[] all = new byte[packed.length + added.packed.length];
        int from = 0;
        int to = 0;
        for (int i = 0; i < added.size(); i++) {
            int place = (-1 - find(added.get(i))) * length;
            System.arraycopy(packed, from, all, to, place - from);
            to += place - from;
            from = place;
            System.arraycopy(added.packed, i * length, all, to, length);
            to += length;
        }
        System.arraycopy(packed, from, all, to, packed.length - from);
        return new Keys(length, all);
    }

    /** Gets each key of two collections, in order. */
    interface Comparison {
        void onlyBefore(int place);

        void onlyAfter(int place);

        void both(int before, int after);
    }

    static void compare(Keys before, Keys after, Comparison to) {
        int old = 0;
        int young = 0;
        while (old < before.size() || young < after.size()) {
            int order = old == before.size() ? 1 : young == after.size() ? -1 : before.compare(old, after, young);
            if (order < 0) {
                to.onlyBefore(old++);
            } else if (order > 0) {
                to.onlyAfter(young++);
            } else {
                to.both(old++, young++);
            }
        }
    }

    private int compare(int place, Keys other, int otherPlace) {
        return Arrays.compareUnsigned(
                packed,
                place * length,
                (place + 1) * length,
                other.packed,
                otherPlace * length,
                (otherPlace + 1) * length);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Keys keys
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
