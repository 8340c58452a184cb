package io.fastdp.controller.endpoints;

import io.fastdp.netlink.MacAddress;
import java.io.ByteArrayOutputStream;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The claims of one peer, by MAC address. Immutable.
 *
 * <p>Every agent has the claims of all peers, so they are stored in their wire format. A dual-stack claim takes 56 bytes
 * here, instead of more than 300 as objects. {@link #get} creates those objects.
 */
final class PeerClaims extends AbstractMap<MacAddress, EndpointClaim> {
    static final PeerClaims NONE = new PeerClaims(new long[0], new int[1], new byte[0]);

    /** Ascending. The index of an address is the <i>position</i> of its claim. */
    private final long[] macs;

    /** Where each claim begins in {@link #encoded}, and where the last one ends. */
    private final int[] offsets;

    private final byte[] encoded;

    // Periodic work reads these two for every peer.
    private final boolean hasWithdrawals;
    private final OptionalInt mtu;

    private PeerClaims(long[] macs, int[] offsets, byte[] encoded) {
        this.macs = macs;
        this.offsets = offsets;
        this.encoded = encoded;
        this.hasWithdrawals = !IntStream.range(0, macs.length).allMatch(this::isPresent);
        EndpointClaim aboutPeer = get(MacAddress.ZERO);
        this.mtu = aboutPeer == null ? OptionalInt.empty() : aboutPeer.mtu();
    }

    boolean hasWithdrawals() {
        return hasWithdrawals;
    }

    /** The MTU that the peer announces. */
    OptionalInt mtu() {
        return mtu;
    }

    /** Appends all claims to gossip payloads, without decoding them. */
    void writeTo(ClaimCodec.Payloads payloads) {
        for (int position = 0; position < size(); position++) {
            payloads.add(encoded, offsets[position], offsets[position + 1]);
        }
    }

    /** Returns a copy with these claims, which replace older ones. No two of them may have the same address. */
    PeerClaims with(Collection<EndpointClaim> claims) {
        List<EndpointClaim> sorted = claims.stream()
                .sorted(Comparator.comparingLong(claim -> claim.mac().toLong()))
                .toList();
        Builder next = new Builder(size() + sorted.size());
        int position = 0;
        for (EndpointClaim claim : sorted) {
            long mac = claim.mac().toLong();
            for (; position < size() && macs[position] <= mac; position++) {
                if (macs[position] < mac) {
                    next.copy(position);
                }
            }
            byte[] octets = ClaimCodec.encode(claim);
            next.add(mac, octets, 0, octets.length);
        }
        IntStream.range(position, size()).forEach(next::copy);
        return next.build();
    }

    /** Returns the claims at the other positions, or this object if none matches. */
    PeerClaims without(IntPredicate dropped) {
        int[] kept = IntStream.range(0, size()).filter(dropped.negate()).toArray();
        if (kept.length == size()) {
            return this;
        }
        Builder next = new Builder(kept.length);
        IntStream.of(kept).forEach(next::copy);
        return next.build();
    }

    private final class Builder {
        private final long[] newMacs;
        private final int[] newOffsets;
        private final ByteArrayOutputStream octets = new ByteArrayOutputStream(encoded.length);
        private int count;

        Builder(int capacity) {
            newMacs = new long[capacity];
            newOffsets = new int[capacity + 1];
        }

        void copy(int position) {
            add(macs[position], encoded, offsets[position], offsets[position + 1]);
        }

        void add(long mac, byte[] source, int from, int to) {
            octets.write(source, from, to - from);
            newMacs[count++] = mac;
            newOffsets[count] = octets.size();
        }

        PeerClaims build() {
            return new PeerClaims(
                    Arrays.copyOf(newMacs, count), Arrays.copyOf(newOffsets, count + 1), octets.toByteArray());
        }
    }

    /** Passes on the addresses whose claim differs from that in {@code other}, or that only one of the two has. */
    void forEachDifference(PeerClaims other, LongConsumer action) {
        int ours = 0;
        int theirs = 0;
        while (ours < size() || theirs < other.size()) {
            if (theirs == other.size() || (ours < size() && macs[ours] < other.macs[theirs])) {
                action.accept(macs[ours++]);
            } else if (ours == size() || other.macs[theirs] < macs[ours]) {
                action.accept(other.macs[theirs++]);
            } else {
                int[] at = other.offsets;
                if (!Arrays.equals(
                        encoded, offsets[ours], offsets[ours + 1], other.encoded, at[theirs], at[theirs + 1])) {
                    action.accept(macs[ours]);
                }
                ours++;
                theirs++;
            }
        }
    }

    /** The position of the claim on an address; negative if there is none. */
    int position(long mac) {
        return Arrays.binarySearch(macs, mac);
    }

    long version(int position) {
        return ClaimCodec.version(encoded, offsets[position]);
    }

    boolean isPresent(int position) {
        return ClaimCodec.isPresent(encoded, offsets[position]);
    }

    EndpointClaim claim(int position) {
        return ClaimCodec.decodeStored(encoded, offsets[position]);
    }

    @Override
    public @Nullable EndpointClaim get(@Nullable Object key) {
        int position = key instanceof MacAddress mac ? position(mac.toLong()) : -1;
        return position < 0 ? null : claim(position);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return key instanceof MacAddress mac && position(mac.toLong()) >= 0;
    }

    @Override
    public int size() {
        return macs.length;
    }

    @Override
    public Set<MacAddress> keySet() {
        return new View<>(position -> MacAddress.of(macs[position])) {
            @Override
            public boolean contains(@Nullable Object key) {
                return containsKey(key);
            }
        };
    }

    @Override
    public Set<Entry<MacAddress, EndpointClaim>> entrySet() {
        return new View<>(position -> {
            EndpointClaim claim = claim(position);
            return new SimpleImmutableEntry<>(claim.mac(), claim);
        });
    }

    private class View<T> extends AbstractSet<T> {
        private final IntFunction<T> element;

        View(IntFunction<T> element) {
            this.element = element;
        }

        @Override
        public Iterator<T> iterator() {
            return IntStream.range(0, size()).mapToObj(element).iterator();
        }

        @Override
        public int size() {
            return macs.length;
        }
    }
}
