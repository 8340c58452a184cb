package io.fastdp.sleeve.frame;

import static io.fastdp.netlink.HeaderLengths.ICMP_HEADER;
import static io.fastdp.netlink.IpProtocols.ICMPV6;

import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.HeaderLengths;
import java.nio.ByteBuffer;

/**
 * Reads the IPv6 header (RFC 8200) of an encapsulated Ethernet frame in place, and writes ICMPv6 "packet too big"
 * replies.
 */
final class InnerIpv6 {

    /** The minimum MTU of IPv6. */
    static final int MIN_MTU = 1280;

    private static final int HEADER = 40;
    private static final int PAYLOAD_LENGTH = 4;
    private static final int NEXT_HEADER = 6;
    private static final int HOP_LIMIT = 7;
    private static final int SOURCE = 8;
    private static final int DESTINATION = 24;
    private static final int ADDRESS = 16;
    private static final int PACKET_TOO_BIG = 2;
    private static final int HOPS = 64;

    private InnerIpv6() {}

    static boolean isIn(ByteBuffer frame, int start, int length) {
        return length >= HeaderLengths.ETHERNET_HEADER + HEADER
                && frame.getShort(start + InnerIpv4.TYPE) == (short) EtherTypes.IPV6;
    }

    /**
     * Writes an ICMPv6 "packet too big" message (RFC 4443) on behalf of the frame's destination, after the Ethernet
     * header.
     *
     * @return the length of the resulting frame
     */
    static int writeTooBig(ByteBuffer frame, int start, int length, int mtu, ByteBuffer out, int to) {
        int header = start + HeaderLengths.ETHERNET_HEADER;
        int answer = to + HeaderLengths.ETHERNET_HEADER;
        int icmp = answer + HEADER;
        int quoted = Math.min(length - HeaderLengths.ETHERNET_HEADER, MIN_MTU - HEADER - ICMP_HEADER) & ~1;
        int payload = ICMP_HEADER + quoted;
        out.putShort(to + InnerIpv4.TYPE, (short) EtherTypes.IPV6);
        out.put(answer + SOURCE, frame, header + DESTINATION, ADDRESS);
        out.put(answer + DESTINATION, frame, header + SOURCE, ADDRESS);
        out.putInt(icmp, PACKET_TOO_BIG << 24).putInt(icmp + Integer.BYTES, mtu);
        out.put(icmp + ICMP_HEADER, frame, header, quoted);
        // The rest of the pseudo-header is placed before the addresses while the sum is computed.
        out.putInt(answer, payload).putInt(answer + Integer.BYTES, ICMPV6);
        InnerIpv4.putChecksum(out, answer, HEADER + payload, icmp + Short.BYTES);
        out.putInt(answer, 6 << 28).putShort(answer + PAYLOAD_LENGTH, (short) payload);
        out.put(answer + NEXT_HEADER, (byte) ICMPV6).put(answer + HOP_LIMIT, (byte) HOPS);
        return icmp + payload - to;
    }
}
