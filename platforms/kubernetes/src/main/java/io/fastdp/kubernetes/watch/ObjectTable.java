package io.fastdp.kubernetes.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a watch remembers of each Kubernetes object, by name. Every agent watches every pod, so this is a hash table with
 * linear probing in plain arrays: an entry takes about 40 bytes instead of 100 in a {@link java.util.HashMap}. Not
 * thread-safe.
 */
final class ObjectTable {
    private static final int MIN_SLOTS = 8;

    /** 2^64 divided by the golden ratio. */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    /** Null in a free slot. */
    private @Nullable String[] names;

    private @Nullable String[] namespaces;
    private long[] uids;
    private long[] versions;
    private int[] lists;
    private int size;

    /**
     * @param uid a hash of the object's uid
     * @param version a hash of its resource version
     * @param list number of the last list that contained it, or that had begun when it was reported
     */
    record Known(long uid, long version, int list) {}

    ObjectTable() {
        this(MIN_SLOTS);
    }

    private ObjectTable(int slots) {
        names = new String[slots];
        namespaces = new String[slots];
        uids = new long[slots];
        versions = new long[slots];
        lists = new int[slots];
    }

    @Nullable
    Known get(ObjectName name) {
        int slot = find(name);
        return names[slot] == null ? null : knownAt(slot);
    }

    /** An entry keeps the strings of its first name, which the listener may share. */
    void put(ObjectName name, Known known) {
        if (size >= names.length / 5 * 4) {
            grow();
        }
        store(name, known);
    }

    /** Stores the following entries again, because a search ends at the first free slot. */
    void remove(ObjectName name) {
        int first = find(name);
        for (int slot = first; names[slot] != null; slot = after(slot)) {
            ObjectName moved = nameAt(slot);
            names[slot] = null;
            namespaces[slot] = null;
            size--;
            if (slot != first) {
                store(moved, knownAt(slot));
            }
        }
    }

    /** The objects whose last list is not this one. */
    List<ObjectName> missingFrom(int list) {
        List<ObjectName> missing = new ArrayList<>();
        for (int slot = 0; slot < names.length; slot++) {
            if (names[slot] != null && lists[slot] != list) {
                missing.add(nameAt(slot));
            }
        }
        return missing;
    }

    private ObjectName nameAt(int slot) {
        return new ObjectName(Objects.requireNonNull(namespaces[slot]), Objects.requireNonNull(names[slot]));
    }

    private Known knownAt(int slot) {
        return new Known(uids[slot], versions[slot], lists[slot]);
    }

    private int after(int slot) {
        return slot + 1 == names.length ? 0 : slot + 1;
    }

    /** The slot that has a name, or the free one where it would be stored. */
    private int find(ObjectName name) {
        long hash = (name.namespace().hashCode() * SPREAD + name.name().hashCode()) * SPREAD;
        int slot = (int) (((hash >>> Integer.SIZE) * names.length) >>> Integer.SIZE);
        while (names[slot] != null
                && !(name.name().equals(names[slot]) && name.namespace().equals(namespaces[slot]))) {
            slot = after(slot);
        }
        return slot;
    }

    private void store(ObjectName name, Known known) {
        int slot = find(name);
        if (names[slot] == null) {
            names[slot] = name.name();
            namespaces[slot] = name.namespace();
            size++;
        }
        uids[slot] = known.uid();
        versions[slot] = known.version();
        lists[slot] = known.list();
    }

    private void grow() {
        ObjectTable larger = new ObjectTable(names.length + names.length / 3);
        for (int slot = 0; slot < names.length; slot++) {
            if (names[slot] != null) {
                larger.store(nameAt(slot), knownAt(slot));
            }
        }
        names = larger.names;
        namespaces = larger.namespaces;
        uids = larger.uids;
        versions = larger.versions;
        lists = larger.lists;
    }
}
