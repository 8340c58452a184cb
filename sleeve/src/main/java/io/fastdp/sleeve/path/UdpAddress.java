package io.fastdp.sleeve.path;

import io.fastdp.netlink.InetAddressText;
import io.fastdp.netlink.packet.InetSocketName;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Source or destination of packets. Immutable; has no objects inside, so that a receiver can compare addresses without
 * allocating.
 *
 * @param high the first half of the address, as {@link InetSocketName} has it
 * @param low the second half
 * @param port UDP port; 0 only in {@link #UNKNOWN}
 */
public record UdpAddress(long high, long low, int port) {

    /** Of a listener's remote before its first heartbeat. */
    public static final UdpAddress UNKNOWN = new UdpAddress(0, 0);

    /** @param ip IPv4 address as a big-endian number */
    public UdpAddress(int ip, int port) {
        this(0, InetSocketName.low(ip), port);
    }

    /** To receive on all addresses of this host, of both families. */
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

    /** An IPv4 address as a big-endian number. */
    public int ip() {
        return (int) low;
    }

    /** The address as Java's type. */
    public InetAddress host() {
        return InetSocketName.toAddress(high, low);
    }

    /** Whether the address is of IPv6. */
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
