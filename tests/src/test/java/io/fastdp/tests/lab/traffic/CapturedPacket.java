package io.fastdp.tests.lab.traffic;

import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The headers of an IPv4 or IPv6 packet that a {@link PacketCapture} has seen.
 *
 * @param link the interface on which the frame arrived
 * @param inVxlan whether this is the inner packet of a VXLAN packet
 * @param vlan the VLAN id, or 0 if the frame has no tag
 * @param length the length of the packet, including its IP header
 */
public record CapturedPacket(
        String link, boolean inVxlan, int vlan, InetAddress source, InetAddress destination, int protocol, int length) {
    private static final int VLAN = 0x8100;
    private static final int IPV4 = 0x0800;
    private static final int IPV6 = 0x86dd;
    private static final int ICMP = 1;
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final int ICMPV6 = 58;
    private static final int VXLAN_PORT = 6784;
    private static final int UDP_AND_VXLAN_HEADERS = 16;

    /** Returns the innermost IP packet of an Ethernet frame, if it has one. */
    static Optional<CapturedPacket> parse(String link, ByteBuffer frame, boolean inVxlan) throws IOException {
        boolean tagged = unsignedShort(frame, 12) == VLAN;
        int vlan = tagged ? unsignedShort(frame, 14) & 0xfff : 0;
        int ip = tagged ? 18 : 14;
        int type = unsignedShort(frame, ip - 2);
        if ((type != IPV4 && type != IPV6) || frame.limit() < ip + (type == IPV4 ? 20 : 40)) {
            return Optional.empty();
        }
        boolean ipv4 = type == IPV4;
        int protocol = Byte.toUnsignedInt(frame.get(ip + (ipv4 ? 9 : 6)));
        int payload = ip + (ipv4 ? (frame.get(ip) & 0xf) * 4 : 40);
        int inner = payload + UDP_AND_VXLAN_HEADERS;
        if (protocol == UDP && frame.limit() >= inner + 18 && unsignedShort(frame, payload + 2) == VXLAN_PORT) {
            return parse(link, frame.slice(inner, frame.limit() - inner), true);
        }
        int size = ipv4 ? 4 : 16;
        int source = ip + (ipv4 ? 12 : 8);
        return Optional.of(new CapturedPacket(
                link,
                inVxlan,
                vlan,
                address(frame, source, size),
                address(frame, source + size, size),
                protocol,
                frame.limit() - ip));
    }

    private static int unsignedShort(ByteBuffer frame, int offset) {
        return Short.toUnsignedInt(frame.getShort(offset));
    }

    private static InetAddress address(ByteBuffer frame, int offset, int size) throws IOException {
        byte[] octets = new byte[size];
        frame.get(offset, octets);
        return InetAddress.getByAddress(octets);
    }

    /** Whether the source is this address, or is in this prefix. */
    public boolean isFrom(String addresses) {
        return prefix(addresses).contains(source);
    }

    /** Whether the destination is this address, or is in this prefix. */
    public boolean isTo(String addresses) {
        return prefix(addresses).contains(destination);
    }

    private static IpPrefix prefix(String addresses) {
        return IpPrefix.parse(
                addresses.contains("/") ? addresses : addresses + (addresses.contains(":") ? "/128" : "/32"));
    }

    public boolean isIcmp() {
        return protocol == ICMP || protocol == ICMPV6;
    }

    public boolean isTcp() {
        return protocol == TCP;
    }

    public boolean isUdp() {
        return protocol == UDP;
    }
}
