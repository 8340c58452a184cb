package io.fastdp.netlink;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Comparator;

/** Orders IP addresses, and creates them from 4 or 16 bytes. Any other length is an {@link IllegalArgumentException}. */
public final class IpAddresses {
    /** Orders addresses by their bytes. */
    public static final Comparator<InetAddress> ORDER =
            Comparator.comparing(InetAddress::getAddress, Arrays::compareUnsigned);

    private IpAddresses() {}

    /** Turns an IPv4-mapped address into an IPv4 address, as {@link InetAddress#getByAddress(byte[])} does. */
    public static InetAddress of(byte[] bytes) {
        return create(bytes, false);
    }

    /** Returns an IPv6 address for any 16 bytes, even those of an IPv4-mapped address. */
    public static InetAddress exact(byte[] bytes) {
        return create(bytes, bytes.length == IpVersion.IPV6.addressLength());
    }

    private static InetAddress create(byte[] bytes, boolean ipv6) {
        try {
            return ipv6 ? Inet6Address.getByAddress(null, bytes, -1) : InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an IP address has 4 or 16 bytes, not " + bytes.length, e);
        }
    }
}
