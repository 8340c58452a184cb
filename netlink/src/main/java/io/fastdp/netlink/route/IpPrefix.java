package io.fastdp.netlink.route;

import io.fastdp.netlink.InetAddressText;
import io.fastdp.netlink.IpAddresses;
import java.net.Inet6Address;
import java.net.InetAddress;

/**
 * An IPv4 or IPv6 address with a prefix length. The host bits are kept, because an interface address needs them.
 * Immutable.
 *
 * @param length 0 to 32 for IPv4, 0 to 128 for IPv6
 */
public record IpPrefix(InetAddress address, int length) {
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    public IpPrefix {
        int bits = address.getAddress().length * Byte.SIZE;
        if (length < 0 || length > bits) {
            throw new IllegalArgumentException("prefix length " + length + " is not between 0 and " + bits);
        }
    }

    /** The prefix that holds one address only. */
    public static IpPrefix host(InetAddress address) {
        return new IpPrefix(address, address.getAddress().length * Byte.SIZE);
    }

    /**
     * Reads {@code 10.0.0.1/8} or {@code fd00::1/64}; performs no DNS lookup.
     *
     * @throws IllegalArgumentException for any other text
     */
    public static IpPrefix parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0 || !text.substring(slash + 1).matches("0|[1-9][0-9]{0,2}")) {
            throw new IllegalArgumentException("'" + text + "' has no prefix length");
        }
        String address = text.substring(0, slash);
        return new IpPrefix(
                IpAddresses.exact(InetAddressText.parse(address, address.contains(":") ? IPV6_BYTES : IPV4_BYTES)),
                Integer.parseInt(text.substring(slash + 1)));
    }

    /** Whether this is an IPv6 prefix. */
    public boolean isIpv6() {
        return address instanceof Inet6Address;
    }

    /** Whether an address lies in this network; one of the other family never does. */
    public boolean contains(InetAddress other) {
        return isIpv6() == other instanceof Inet6Address
                && new IpPrefix(other, length).network().equals(network());
    }

    /** The address with all bits after the prefix cleared. */
    public InetAddress network() {
        return filled(false);
    }

    /** The network in which the address lies, as a route names it. */
    public IpPrefix subnet() {
        return new IpPrefix(network(), length);
    }

    /** The address with all bits after the prefix set: IPv4's broadcast address. */
    public InetAddress last() {
        return filled(true);
    }

    private InetAddress filled(boolean ones) {
        byte[] bytes = address.getAddress();
        for (int bit = length; bit < bytes.length * Byte.SIZE; bit++) {
            int mask = 0x80 >> (bit % Byte.SIZE);
            int old = bytes[bit / Byte.SIZE];
            bytes[bit / Byte.SIZE] = (byte) (ones ? old | mask : old & ~mask);
        }
        return IpAddresses.exact(bytes);
    }

    @Override
    public String toString() {
        return InetAddressText.format(address.getAddress()) + "/" + length;
    }
}
