package io.fastdp.multicast.membership;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static io.fastdp.netlink.IpProtocols.ICMPV6;

import io.fastdp.multicast.group.Group;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.InternetChecksum;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * An IGMPv3 or MLDv2 query for the hosts behind one port of the bridge. Hosts of the older versions answer it too.
 * Immutable.
 *
 * <p>The frame goes to the broadcast MAC address, so it reaches every host behind the port, known or not. A multicast
 * MAC address would make a snooping Linux bridge inside the container, such as KubeVirt's, expect regular queries and
 * begin to filter.
 *
 * @param group empty for a general query
 */
public record Query(LinkIndex port, boolean ipv4, Optional<Group> group) {
    /** The maximum response time: the shortest that IGMP can express, to leave little time for report suppression. */
    static final int RESPONSE_MILLIS = 100;

    private static final int IP = ETHERNET_HEADER;
    private static final int IGMP = IP + 24;
    private static final int IGMP_BYTES = 12;
    private static final int MLD = IP + 48;
    private static final int MLD_BYTES = 28;

    /**
     * The EtherType and an IPv4 header with a router alert, from 0.0.0.0 to 224.0.0.1. That source passes any reverse
     * path filter, and routers leave it out of their querier election (RFC 4541, section 2.1.1).
     */
    private static final byte[] IPV4_HEADER = HexFormat.of()
            .parseHex("0800" + "46c00024" + "00004000" + "01020000" + "00000000" + "e0000001" + "94040000");

    /**
     * The EtherType and an IPv6 header with a router alert, to ff02::1. The source must be link-local, and this one
     * loses every querier election.
     */
    private static final byte[] IPV6_HEADER = HexFormat.of()
            .parseHex("86dd" + "6000000000240001" + "fe80000000000000ffffffffffffffff"
                    + "ff020000000000000000000000000001" + "3a00050200000100");

    /**
     * The flag that keeps routers from lowering their timers, the default robustness (2) and query interval (125 s),
     * which hosts adopt, and no sources.
     */
    private static final int TRAILER = 0x0a7d0000;

    /** The Ethernet frame. */
    public byte[] frame(MacAddress source) {
        ByteBuffer frame = ByteBuffer.allocate(ipv4 ? IGMP + IGMP_BYTES : MLD + MLD_BYTES);
        MacAddress.BROADCAST.writeTo(frame);
        source.writeTo(frame);
        byte[] address = group.map(it -> it.address().getAddress()).orElse(new byte[ipv4 ? 4 : 16]);
        byte[] octets = frame.array();
        if (ipv4) {
            frame.put(IPV4_HEADER)
                    .put((byte) 0x11)
                    .put((byte) (RESPONSE_MILLIS / 100))
                    .putShort((short) 0);
            frame.put(address).putInt(TRAILER);
            frame.putShort(IP + 10, InternetChecksum.of(0, octets, IP, IGMP - IP));
            frame.putShort(IGMP + 2, InternetChecksum.of(0, octets, IGMP, IGMP_BYTES));
        } else {
            frame.put(IPV6_HEADER).putInt(130 << 24).putInt(RESPONSE_MILLIS << Short.SIZE);
            frame.put(address).putInt(TRAILER);
            int addressSum = ~InternetChecksum.of(0, octets, IP + 8, 32) & 0xffff;
            frame.putShort(
                    MLD + 2, InternetChecksum.of((long) addressSum + MLD_BYTES + ICMPV6, octets, MLD, MLD_BYTES));
        }
        return octets;
    }
}
