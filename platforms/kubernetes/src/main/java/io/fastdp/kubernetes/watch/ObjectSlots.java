package io.fastdp.kubernetes.watch;

import io.fastdp.base.collect.LinearProbingTable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a watch remembers of each Kubernetes object, as the arrays of a {@link LinearProbingTable}. Every agent watches every
 * pod, and an entry takes about 40 bytes instead of 100 in a {@link java.util.HashMap}.
 */
final class ObjectSlots implements LinearProbingTable.Slots<ObjectName, ObjectSlots.Known> {
    /** Null in a free slot. */
    private final @Nullable String[] names;

    private final @Nullable String[] namespaces;
    private final long[] uids;
    private final long[] versions;
    private final int[] lists;

    /**
     * @param uid a hash of the object's uid
     * @param version a hash of its resource version
     * @param list number of the last list that contained it, or that had begun when it was reported
     */
    record Known(long uid, long version, int list) {}

    ObjectSlots(int slots) {
        names = new String[slots];
        namespaces = new String[slots];
        uids = new long[slots];
        versions = new long[slots];
        lists = new int[slots];
    }

    @Override
    public long hash(ObjectName name) {
        return name.namespace().hashCode() * LinearProbingTable.SPREAD
                + name.name().hashCode();
    }

    @Override
    public boolean isUsed(int slot) {
        return names[slot] != null;
    }

    @Override
    public boolean hasKey(int slot, ObjectName name) {
        return name.name().equals(names[slot]) && name.namespace().equals(namespaces[slot]);
    }

    @Override
    public ObjectName key(int slot) {
        return new ObjectName(Objects.requireNonNull(namespaces[slot]), Objects.requireNonNull(names[slot]));
    }

    @Override
    public Known value(int slot) {
        return new Known(uids[slot], versions[slot], lists[slot]);
    }

    /** An entry keeps the strings of its first name, which the listener may share. */
    @Override
    public void set(int slot, ObjectName name, Known known) {
        if (!isUsed(slot)) {
            names[slot] = name.name();
            namespaces[slot] = name.namespace();
        }
        uids[slot] = known.uid();
        versions[slot] = known.version();
        lists[slot] = known.list();
    }

    @Override
    public void clear(int slot) {
        names[slot] = null;
        namespaces[slot] = null;
    }
}
