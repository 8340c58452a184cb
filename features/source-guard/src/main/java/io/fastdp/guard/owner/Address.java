package io.fastdp.guard.owner;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An IPv4, IPv6 or MAC address as 128 bits, so that one table holds all three. An IPv4 address has its IPv4-mapped form.
 * A MAC address has a multicast prefix, under which no interface has an IPv6 address. Immutable.
 */
public record Address(long high, long low) implements Comparable<Address> {
    private static final long MAC_PREFIX = -1;
    private static final long IPV4_MAPPED = 0xffff;

    /** The kinds of addresses. */
    public enum Kind {
        MAC(6),
        IPV4(4),
        IPV6(16);

        private final int length;

        Kind(int length) {
            this.length = length;
        }

        /** The length in octets. */
        public int length() {
            return length;
        }
    }

    public static Address of(MacAddress mac) {
        return new Address(MAC_PREFIX, mac.toLong());
    }

    public static Address of(InetAddress address) {
        return of(address.getAddress());
    }

    /**
     * Reads an address in network order.
     *
     * @throws IllegalArgumentException if no kind of address has that length
     */
    public static Address of(byte[] octets) {
        ByteBuffer in = ByteBuffer.wrap(octets);
        return switch (octets.length) {
            case 4 -> new Address(0, IPV4_MAPPED << 32 | Integer.toUnsignedLong(in.getInt()));
            case 6 -> of(MacAddress.read(in));
            case 16 -> new Address(in.getLong(), in.getLong());
            default -> throw new IllegalArgumentException("an address cannot have " + octets.length + " octets");
        };
    }

    public Kind kind() {
        if (high == MAC_PREFIX && low >>> 48 == 0) {
            return Kind.MAC;
        }
        return high == 0 && low >>> 32 == IPV4_MAPPED ? Kind.IPV4 : Kind.IPV6;
    }

    public boolean isMac() {
        return kind() == Kind.MAC;
    }

    /** The address in network order. */
    public byte[] octets() {
        byte[] octets = new byte[kind().length];
        for (int i = 0; i < octets.length; i++) {
            octets[octets.length - 1 - i] = (byte) ((i < Long.BYTES ? low : high) >>> (i % Long.BYTES * Byte.SIZE));
        }
        return octets;
    }

    /** Converts an address that {@linkplain #isMac is a MAC address}. */
    public MacAddress toMac() {
        return MacAddress.of(low);
    }

    /** Converts an address that is not a MAC address. */
    public InetAddress toIp() {
        return IpAddresses.of(octets());
    }

    /** This address and, for a MAC address, the IPv6 link-local address that follows from it (RFC 4291, appendix A). */
    public List<Address> withLinkLocal() {
        if (!isMac()) {
            return List.of(this);
        }
        long eui64 = (low >>> 24) << 40 | 0xfffeL << 24 | (low & 0xffffff);
        return List.of(this, new Address(0xfe80L << 48, eui64 ^ 1L << 57));
    }

    @Override
    public int compareTo(Address other) {
        return compareTo(other.high, other.low);
    }

    int compareTo(long otherHigh, long otherLow) {
        return high == otherHigh ? Long.compare(low, otherLow) : Long.compare(high, otherHigh);
    }

    @Override
    public String toString() {
        return isMac() ? toMac().toString() : InetAddresses.toAddrString(toIp());
    }
}
