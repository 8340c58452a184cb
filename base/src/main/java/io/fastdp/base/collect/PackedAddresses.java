package io.fastdp.base.collect;

import com.google.common.net.InetAddresses;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/** An immutable list of IP addresses, which it stores as numbers. A dual-stack pair takes 40 bytes instead of 190. */
public final class PackedAddresses extends AbstractList<InetAddress> implements RandomAccess {
    private final long[] halves;

    private PackedAddresses(long[] halves) {
        this.halves = halves;
    }

    public static List<InetAddress> copyOf(List<InetAddress> addresses) {
        if (addresses instanceof PackedAddresses || addresses instanceof DualStack) {
            return addresses;
        }
        if (addresses.size() == 2 && addresses.get(0) instanceof Inet4Address ipv4) {
            return new DualStack(InetAddresses.coerceToInteger(ipv4), PackedKey.of(addresses.get(1)));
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

    /** An IPv4 address and a second address, without an array. */
    private static final class DualStack extends AbstractList<InetAddress> implements RandomAccess {
        private final int first;
        private final long secondHigh;
        private final long secondLow;

        DualStack(int first, PackedKey second) {
            this.first = first;
            this.secondHigh = second.high();
            this.secondLow = second.low();
        }

        @Override
        public InetAddress get(int index) {
            return Objects.checkIndex(index, 2) == 0
                    ? InetAddresses.fromInteger(first)
                    : new PackedKey(secondHigh, secondLow).toAddress();
        }

        @Override
        public int size() {
            return 2;
        }
    }
}
