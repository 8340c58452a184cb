package io.fastdp.ipam.address;

import io.fastdp.netlink.IpAddresses;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Converts IPv4 addresses to and from dotted-quad text and unsigned 32-bit numbers. Stateless. */
public final class Ipv4 {
    private static final int OCTETS = 4;
    private static final int OCTET_MAX = 255;
    private static final Pattern DECIMAL = Pattern.compile("0|[1-9][0-9]{0,2}");

    /** How many addresses there are; as a number the end, exclusive, of a span that reaches the last address. */
    public static final long SPACE = 1L << 32;

    private Ipv4() {}

    /** The address as an unsigned number of 32 bits. */
    public static long toLong(Inet4Address address) {
        return Integer.toUnsignedLong(ByteBuffer.wrap(address.getAddress()).getInt());
    }

    /** The address with this number; throws {@link IllegalArgumentException} unless it is 0 to 2^32-1. */
    public static Inet4Address ofLong(long value) {
        if (value < 0 || value >= SPACE) {
            throw new IllegalArgumentException("not an IPv4 address: " + value);
        }
        return (Inet4Address)
                IpAddresses.of(ByteBuffer.allocate(OCTETS).putInt((int) value).array());
    }

    /** The dotted quad of the address with this number; 2^32 is refused like anything else that is no address. */
    public static String format(long value) {
        return ofLong(value).getHostAddress();
    }

    /** Performs no DNS lookup, and refuses leading zeros, which some parsers read as octal. */
    static OptionalLong parse(String text) {
        String[] octets = text.split("\\.", -1);
        if (octets.length != OCTETS) {
            return OptionalLong.empty();
        }
        long value = 0;
        for (String octet : octets) {
            int number = decimal(octet, OCTET_MAX);
            if (number < 0) {
                return OptionalLong.empty();
            }
            value = (value << 8) | number;
        }
        return OptionalLong.of(value);
    }

    /** Parses up to three ASCII digits without a leading zero. Returns -1 for other text, and above the maximum. */
    static int decimal(String text, int max) {
        return DECIMAL.matcher(text).matches() && Integer.parseInt(text) <= max ? Integer.parseInt(text) : -1;
    }
}
