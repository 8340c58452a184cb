package io.fastdp.base.collect;

import java.net.InetAddress;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** An immutable list of IP addresses, which it stores as numbers. A dual-stack pair takes 72 bytes instead of 190. */
public final class PackedAddresses extends AbstractList<InetAddress> implements RandomAccess {
    private final long[] halves;

    private PackedAddresses(long[] halves) {
        this.halves = halves;
    }

    public static List<InetAddress> copyOf(List<InetAddress> addresses) {
        if (addresses instanceof PackedAddresses) {
            return addresses;
        }
        long[] halves = new long[2 * addresses.size()];
        int at = 0;
        for (InetAddress address : addresses) {
            PackedKey key = PackedKey.of(address);
            halves[at++] = key.high();
            halves[at++] = key.low();
        }
        return new PackedAddresses(halves);
    }

    @Override
    public InetAddress get(int index) {
        return new PackedKey(halves[2 * index], halves[2 * index + 1]).toAddress();
    }

    @Override
    public int size() {
        return halves.length / 2;
    }
}
