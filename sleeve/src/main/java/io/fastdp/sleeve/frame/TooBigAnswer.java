package io.fastdp.sleeve.frame;

import static io.fastdp.netlink.HeaderLengths.ICMP_HEADER;
import static io.fastdp.netlink.IpProtocols.ICMP;

import io.fastdp.netlink.HeaderLengths;
import java.nio.ByteBuffer;

/**
 * Builds the ICMP error "fragmentation needed and DF set" (RFC 792, RFC 1191) for a frame that exceeds the path MTU.
 * The error is sent on behalf of the frame's destination.
 */
public final class TooBigAnswer {
    private static final int QUOTED_DATA = 8;
    private static final int DESTINATION_UNREACHABLE = 3;
    private static final int FRAGMENTATION_NEEDED = 4;
    private static final int TIME_TO_LIVE = 64;
    private static final int MAC = 6;
    private static final int LONGEST_IP_HEADER = 60;

    /** The maximum length of an answer, in octets. */
    public static final int LONGEST = HeaderLengths.ETHERNET_HEADER
            + 8
            + HeaderLengths.IPV4_HEADER
            + ICMP_HEADER
            + LONGEST_IP_HEADER
            + QUOTED_DATA;

    /** The maximum length of an answer to an IPv6 packet, in octets. */
    public static final int LONGEST_OF_IPV6 = HeaderLengths.ETHERNET_HEADER + InnerIpv6.MIN_MTU;

    private TooBigAnswer() {}

    /**
     * Writes the answer to a frame for which the choice was {@link SendChoice#ANSWER}.
     *
     * @param mtu the largest IP packet that the sender may send
     * @param out big-endian; has {@link #LONGEST} octets from {@code to} on
     * @return octets of the answer, a frame; 0 if the frame holds no IPv4 packet with data to quote
     */
    public static int write(ByteBuffer frame, int start, int length, int mtu, ByteBuffer out, int to) {
        int ip = InnerIpv4.offset(frame, start, length);
        if (ip == 0) {
            return 0; // The frame is not IPv4.
        }
        int header = start + ip;
        int quoted = InnerIpv4.headerLength(frame, header) + QUOTED_DATA;
        if (ip + quoted > length) {
            return 0;
        }
        int answer = to + ip;
        int icmp = answer + HeaderLengths.IPV4_HEADER;
        int icmpLength = ICMP_HEADER + quoted;
        int total = ip + HeaderLengths.IPV4_HEADER + icmpLength;
        out.put(to, frame, start + MAC, MAC).put(to + MAC, frame, start, MAC);
        out.put(to + InnerIpv4.TYPE, frame, start + InnerIpv4.TYPE, ip - InnerIpv4.TYPE);
        if (ip > HeaderLengths.ETHERNET_HEADER) {
            out.putShort(to + InnerIpv4.TYPE, (short) (total - HeaderLengths.ETHERNET_HEADER));
        }

        out.put(answer, (byte) 0x45)
                .put(answer + InnerIpv4.TYPE_OF_SERVICE, frame.get(header + InnerIpv4.TYPE_OF_SERVICE));
        out.putShort(answer + InnerIpv4.TOTAL_LENGTH, (short) (total - ip));
        out.putInt(answer + InnerIpv4.TOTAL_LENGTH + Short.BYTES, 0);
        out.put(answer + InnerIpv4.TIME_TO_LIVE, (byte) TIME_TO_LIVE).put(answer + InnerIpv4.PROTOCOL, (byte) ICMP);
        out.put(answer + InnerIpv4.SOURCE, frame, header + InnerIpv4.DESTINATION, Integer.BYTES);
        out.put(answer + InnerIpv4.DESTINATION, frame, header + InnerIpv4.SOURCE, Integer.BYTES);
        InnerIpv4.putChecksum(out, answer, HeaderLengths.IPV4_HEADER, answer + InnerIpv4.CHECKSUM);

        out.putShort(icmp, (short) (DESTINATION_UNREACHABLE << Byte.SIZE | FRAGMENTATION_NEEDED));
        out.putInt(icmp + Integer.BYTES, Math.min(mtu, 0xffff));
        out.put(icmp + ICMP_HEADER, frame, header, quoted);
        InnerIpv4.putChecksum(out, icmp, icmpLength, icmp + Short.BYTES);
        return total;
    }

    /**
     * Like {@link #write}, but also answers an IPv6 packet.
     *
     * @param out has {@link #LONGEST_OF_IPV6} octets from {@code to} on
     */
    public static int writeForEither(ByteBuffer frame, int start, int length, int mtu, ByteBuffer out, int to) {
        if (!InnerIpv6.isIn(frame, start, length)) {
            return write(frame, start, length, mtu, out, to);
        }
        out.put(to, frame, start + MAC, MAC).put(to + MAC, frame, start, MAC);
        return InnerIpv6.writeTooBig(frame, start, length, mtu, out, to);
    }
}
