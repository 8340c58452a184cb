package io.fastdp.guard.owner;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * The addresses of one container or one node, each with a rank. Of several holders of an address, the one with the
 * highest rank owns it. Immutable.
 *
 * <p>The rank of an allocated address is the time of its attachment, in milliseconds since 1970. An address that was only
 * <i>found</i> on an interface has the negated rank of that interface, so it loses to every allocation.
 *
 * <p>Every agent has the addresses of all nodes, so they are packed into one sorted array.
 */
public final class RankedAddresses {
    /** The rank of an address that is absent. */
    public static final long ABSENT = Long.MIN_VALUE;

    /** The rank of an allocation whose time is not recorded, such as a bridge's. It loses to every attachment. */
    public static final long UNDATED = 1;

    public static final RankedAddresses EMPTY = new RankedAddresses(new long[0]);

    /** Each entry consists of the two halves of the address, and the rank. */
    private static final int STRIDE = 3;

    private final long[] entries;

    private RankedAddresses(long[] entries) {
        this.entries = entries;
    }

    /** Whether a rank is that of an allocated address, rather than of a found or absent one. */
    public static boolean isAllocated(long rank) {
        return rank > 0;
    }

    /** The rank of an address that was found on an interface of this rank. */
    static long foundOn(long interfaceRank) {
        return -interfaceRank;
    }

    /** Returns these addresses, all with the same rank. */
    public static RankedAddresses of(Collection<Address> addresses, long rank) {
        return EMPTY.with(Maps.toMap(addresses, address -> rank));
    }

    /** Returns a copy with these ranks. {@link #ABSENT} removes an address. */
    public RankedAddresses with(Map<Address, Long> changes) {
        if (changes.isEmpty()) {
            return this;
        }
        LongBuffer packed = LongBuffer.allocate(entries.length + STRIDE * changes.size());
        int copied = 0;
        for (Map.Entry<Address, Long> change : new TreeMap<>(changes).entrySet()) {
            Address address = change.getKey();
            int found = search(address);
            int at = STRIDE * (found < 0 ? ~found : found);
            packed.put(entries, copied, at - copied);
            copied = found < 0 ? at : at + STRIDE;
            if (change.getValue() != ABSENT) {
                packed.put(address.high()).put(address.low()).put(change.getValue());
            }
        }
        packed.put(entries, copied, entries.length - copied);
        return new RankedAddresses(
                packed.hasRemaining() ? Arrays.copyOf(packed.array(), packed.position()) : packed.array());
    }

    /** Returns the entries that match. */
    public RankedAddresses filter(BiPredicate<Address, Long> kept) {
        Map<Address, Long> removed = new HashMap<>();
        forEach((address, rank) -> {
            if (!kept.test(address, rank)) {
                removed.put(address, ABSENT);
            }
        });
        return with(removed);
    }

    /** Returns the entries without those that were only found on an interface. */
    public RankedAddresses allocated() {
        return filter((address, rank) -> isAllocated(rank));
    }

    /** Returns the changes that {@link #with} needs to turn {@code before} into these entries. */
    public Map<Address, Long> changesSince(RankedAddresses before) {
        if (equals(before)) {
            return Map.of();
        }
        Map<Address, Long> changes = new HashMap<>();
        int at = 0;
        int old = 0;
        while (at < entries.length || old < before.entries.length) {
            int common = Arrays.mismatch(entries, at, entries.length, before.entries, old, before.entries.length);
            if (common < 0) {
                break;
            }
            at += common - common % STRIDE;
            old += common - common % STRIDE;
            int order;
            if (at == entries.length || old == before.entries.length) {
                order = at == entries.length ? 1 : -1;
            } else {
                order = addressAt(at).compareTo(before.addressAt(old));
            }
            if (order > 0) {
                changes.put(before.addressAt(old), ABSENT);
            } else {
                changes.put(addressAt(at), entries[at + 2]);
                at += STRIDE;
            }
            old += order < 0 ? 0 : STRIDE;
        }
        return Collections.unmodifiableMap(changes);
    }

    private Address addressAt(int at) {
        return new Address(entries[at], entries[at + 1]);
    }

    /** Returns the rank of an address, or {@link #ABSENT}. */
    public long rankOf(Address address) {
        int found = search(address);
        return found < 0 ? ABSENT : entries[STRIDE * found + 2];
    }

    /** Returns the number of an address's entry, or else the complement of the number that it would get. */
    private int search(Address address) {
        int first = 0;
        int last = size() - 1;
        while (first <= last) {
            int middle = (first + last) >>> 1;
            int order = address.compareTo(entries[STRIDE * middle], entries[STRIDE * middle + 1]);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                last = middle - 1;
            } else {
                first = middle + 1;
            }
        }
        return ~first;
    }

    public int size() {
        return entries.length / STRIDE;
    }

    public void forEach(BiConsumer<Address, Long> action) {
        for (int at = 0; at < entries.length; at += STRIDE) {
            action.accept(addressAt(at), entries[at + 2]);
        }
    }

    /** Returns a copy that iterates in the order of the addresses. */
    public ImmutableMap<Address, Long> toMap() {
        ImmutableMap.Builder<Address, Long> all = ImmutableMap.builderWithExpectedSize(size());
        forEach(all::put);
        return all.buildOrThrow();
    }

    public Set<Address> addresses() {
        return toMap().keySet();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RankedAddresses that && Arrays.equals(entries, that.entries);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(entries);
    }

    @Override
    public String toString() {
        return toMap().toString();
    }
}
