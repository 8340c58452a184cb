package io.fastdp.multicast.group;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.MacAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;

/**
 * An IPv4 or IPv6 multicast group whose frames may be filtered. Frames are filtered by their MAC address, which several
 * groups share, so a node also receives the other groups of that address. Immutable.
 */
public record Group(InetAddress address) implements Comparable<Group> {
    /** RFC 1112, section 6.4. */
    private static final long IPV4_PREFIX = 0x01005e000000L;

    private static final long IPV4_BITS = 0x7fffffL;

    /** RFC 2464, section 7. */
    private static final long IPV6_PREFIX = 0x333300000000L;

    private static final long IPV6_BITS = 0xffffffffL;

    /** The bits in which the control groups 224.0.0.0/24 and ff02::/120 differ from each other. */
    private static final long CONTROL_BITS = 0xffL;

    /** The solicited-node groups of neighbour discovery, ff02::1:ff00:0/104. */
    private static final long SOLICITED_NODE = 0xff000000L;

    private static final Comparator<Group> ORDER = Comparator.comparing((Group group) -> !group.isIpv4())
            .thenComparing(group -> group.address.getAddress(), Arrays::compareUnsigned);

    public Group {
        if (!isFilterable(address)) {
            throw new IllegalArgumentException(address.getHostAddress() + " is not a group that can be filtered");
        }
    }

    /** Returns empty if the address is not a multicast address, or if its frames are always flooded. */
    public static Optional<Group> of(InetAddress address) {
        return isFilterable(address) ? Optional.of(new Group(address)) : Optional.empty();
    }

    private static boolean isFilterable(InetAddress address) {
        return address.isMulticastAddress() && isFilterable(macOf(address));
    }

    /**
     * Whether IP packets to this MAC address may be filtered. Hosts use the control groups without reporting them, and
     * neighbour discovery must never wait for an announcement, so the addresses of those groups are always flooded.
     */
    public static boolean isFilterable(MacAddress mac) {
        return isFilterable(mac.toLong());
    }

    /** The same for an address as {@link MacAddress#toLong} gives it, so that a packet path need not create an object. */
    public static boolean isFilterable(long bits) {
        if ((bits & ~IPV4_BITS) == IPV4_PREFIX) {
            return (bits & IPV4_BITS) > CONTROL_BITS;
        }
        return (bits & ~IPV6_BITS) == IPV6_PREFIX
                && (bits & IPV6_BITS) > CONTROL_BITS
                && (bits & SOLICITED_NODE) != SOLICITED_NODE;
    }

    /** The destination MAC address of the frames to a multicast address. */
    public static MacAddress macOf(InetAddress multicast) {
        byte[] octets = multicast.getAddress();
        long low = Integer.toUnsignedLong(ByteBuffer.wrap(octets).getInt(octets.length - Integer.BYTES));
        return MacAddress.of(multicast instanceof Inet4Address ? IPV4_PREFIX | (low & IPV4_BITS) : IPV6_PREFIX | low);
    }

    /** The destination MAC address of this group's frames. */
    public MacAddress mac() {
        return macOf(address);
    }

    public boolean isIpv4() {
        return address instanceof Inet4Address;
    }

    @Override
    public int compareTo(Group other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return InetAddresses.toAddrString(address);
    }
}
