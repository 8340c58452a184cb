package io.fastdp.controller.forwarding.path;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static io.fastdp.netlink.HeaderLengths.IPV4_HEADER;
import static io.fastdp.netlink.HeaderLengths.IPV6_HEADER;
import static io.fastdp.netlink.HeaderLengths.UDP_HEADER;
import static io.fastdp.netlink.HeaderLengths.VXLAN_HEADER;

import java.net.Inet6Address;
import java.net.InetAddress;

/**
 * Calculates the overhead that VXLAN and ESP add to a container's frame, for MTU calculations. Immutable.
 *
 * @param ipv6 whether the outer header is that of IPv6
 * @param inWireGuard whether the packets then enter a WireGuard device, whose MTU already allows for its overhead
 */
public record EncapsulationOverhead(boolean ipv6, boolean encrypted, boolean inWireGuard) {
    static final EncapsulationOverhead IN_WIREGUARD = new EncapsulationOverhead(false, false, true);

    /** The headers between the outer IP header and the inner packet. */
    private static final int VXLAN = UDP_HEADER + VXLAN_HEADER + ETHERNET_HEADER;

    /** The unencrypted parts of ESP: its header (8), and AES-GCM's IV (8) and ICV (16). */
    private static final int ESP_OUTSIDE = 32;

    private static final int ESP_TRAILER = 2;
    private static final int ESP_ALIGNMENT = 4;

    public EncapsulationOverhead(boolean ipv6, boolean encrypted) {
        this(ipv6, encrypted, false);
    }

    /** The encapsulation of frames to a host. */
    public static EncapsulationOverhead to(InetAddress host, boolean encrypted) {
        return new EncapsulationOverhead(host instanceof Inet6Address, encrypted);
    }

    /** The largest inner packet, without Ethernet header, that fits into a packet of the underlay, as the kernel computes it. */
    public int inner(int packet) {
        int payload = packet - (ipv6 ? IPV6_HEADER : IPV4_HEADER);
        return (encrypted ? (payload - ESP_OUTSIDE) / ESP_ALIGNMENT * ESP_ALIGNMENT - ESP_TRAILER : payload) - VXLAN;
    }
}
