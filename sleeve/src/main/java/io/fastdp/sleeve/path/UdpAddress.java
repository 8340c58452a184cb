package io.fastdp.sleeve.path;

import io.fastdp.netlink.InetAddressText;
import io.fastdp.netlink.packet.InetSocketName;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * An IPv4 or IPv6 address with a UDP port. It consists of primitives only, so that a receiver can compare addresses
 * without allocating. Immutable.
 *
 * @param high the upper 64 bits of the IP address, in the representation of {@link InetSocketName}
 * @param low the lower 64 bits of the IP address
 * @param port UDP port; 0 only in {@link #UNKNOWN}
 */
public record UdpAddress(long high, long low, int port) {

    /** The remote address of an accepted connection before its first heartbeat. */
    public static final UdpAddress UNKNOWN = new UdpAddress(0, 0);

    /** @param ip IPv4 address as a big-endian number */
    public UdpAddress(int ip, int port) {
        this(0, InetSocketName.low(ip), port);
    }

    /** The wildcard address, which receives on all IPv4 and IPv6 addresses of this host. */
    public static UdpAddress any(int port) {
        return new UdpAddress(0, 0, port);
    }

    /** Converts from Java's type; throws {@link IllegalArgumentException} unless it is resolved. */
    public static UdpAddress of(InetSocketAddress address) {
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("sleeve needs an IP address, not " + address);
        }
        InetAddress host = address.getAddress();
        return new UdpAddress(InetSocketName.high(host), InetSocketName.low(host), address.getPort());
    }

    /** The address as Java's type. */
    public InetAddress host() {
        return InetSocketName.toAddress(high, low);
    }

    /** Whether this is an IPv6 address. */
    public boolean isIpv6() {
        return !InetSocketName.isIpv4(high, low);
    }

    /** Whether packets can be sent there. */
    public boolean isKnown() {
        return port != 0;
    }

    @Override
    public String toString() {
        String text = InetAddressText.format(host().getAddress());
        return (isIpv6() ? "[" + text + "]" : text) + ":" + port;
    }
}
