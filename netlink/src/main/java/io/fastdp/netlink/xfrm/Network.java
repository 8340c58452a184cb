package io.fastdp.netlink.xfrm;

import io.fastdp.netlink.InetAddressText;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;

/**
 * An IPv4 or IPv6 prefix in the selector of an IPsec policy. Immutable.
 *
 * @param first the first address of the prefix
 * @param prefixLength the length of the prefix in bits: 0 to 32 for IPv4, 0 to 128 for IPv6
 */
public record Network(InetAddress first, int prefixLength) {

    /** All IPv4 addresses. */
    public static final Network ANY = new Network(IpPrefix.parse("0.0.0.0/0").address(), 0);

    /** All IPv6 addresses. */
    public static final Network ANY_IPV6 = new Network(IpPrefix.parse("::/0").address(), 0);

    /** Checks the prefix length. */
    public Network {
        var _ = new IpPrefix(first, prefixLength);
    }

    /** One host alone. */
    public static Network of(InetAddress host) {
        return new Network(host, bits(host));
    }

    /** Whether an address lies in this network; one of the other family never does. */
    public boolean contains(InetAddress host) {
        return new IpPrefix(first, prefixLength).contains(host);
    }

    static int bits(InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }

    boolean isOneHost() {
        return prefixLength == bits(first);
    }

    /** The address, with the prefix length unless it is one host. */
    @Override
    public String toString() {
        return InetAddressText.format(first.getAddress()) + (isOneHost() ? "" : "/" + prefixLength);
    }
}
