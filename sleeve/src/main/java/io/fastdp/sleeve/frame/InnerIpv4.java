package io.fastdp.sleeve.frame;

import static io.fastdp.netlink.HeaderLengths.IPV4_HEADER;

import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.HeaderLengths;
import java.nio.ByteBuffer;

/** Reads the IPv4 header (RFC 791) of an encapsulated Ethernet frame in place. */
final class InnerIpv4 {
    static final int TYPE_OF_SERVICE = 1;
    static final int TOTAL_LENGTH = 2;
    static final int FLAGS_AND_OFFSET = 6;
    static final int TIME_TO_LIVE = 8;
    static final int PROTOCOL = 9;
    static final int CHECKSUM = 10;
    static final int SOURCE = 12;
    static final int DESTINATION = 16;

    static final int DONT_FRAGMENT = 0x4000;
    static final int MORE_FRAGMENTS = 0x2000;
    static final int OFFSET = 0x1fff;

    /** The offset of the EtherType, or of the length in an 802.3 frame. */
    static final int TYPE = 12;

    private static final int MIN_ETHERTYPE = 0x600;

    /** 802.2 and SNAP: AA-AA-03, vendor 0, then the type. */
    private static final int SNAP = 8;

    private static final long SNAP_IPV4 = 0xaaaa_0300_0000_0000L | EtherTypes.IPV4;

    private InnerIpv4() {}

    /** The offset of the IPv4 header from the frame's start; 0 if the frame holds no complete IPv4 header. */
    static int offset(ByteBuffer frame, int start, int length) {
        if (length < HeaderLengths.ETHERNET_HEADER + IPV4_HEADER) {
            return 0;
        }
        int type = frame.getShort(start + TYPE) & 0xffff;
        int offset = HeaderLengths.ETHERNET_HEADER;
        if (type < MIN_ETHERTYPE) {
            if (frame.getLong(start + offset) != SNAP_IPV4) {
                return 0;
            }
            offset += SNAP;
        } else if (type != EtherTypes.IPV4) {
            return 0;
        }
        int header = offset + IPV4_HEADER <= length ? headerLength(frame, start + offset) : 0;
        return header < IPV4_HEADER || offset + header > length ? 0 : offset;
    }

    /** Octets of the header, options included; 0 if it is not of version 4. */
    static int headerLength(ByteBuffer frame, int header) {
        int first = frame.get(header) & 0xff;
        return first >> 4 == 4 ? (first & 0xf) * Integer.BYTES : 0;
    }

    static int flagsAndOffset(ByteBuffer frame, int header) {
        return frame.getShort(header + FLAGS_AND_OFFSET) & 0xffff;
    }

    static boolean dontFragment(ByteBuffer frame, int header) {
        return (flagsAndOffset(frame, header) & DONT_FRAGMENT) != 0;
    }

    /** Computes the checksum (RFC 1071) over an even number of octets and stores it at {@code at}. */
    static void putChecksum(ByteBuffer buffer, int from, int length, int at) {
        buffer.putShort(at, (short) 0);
        int sum = 0;
        for (int i = from; i < from + length; i += Short.BYTES) {
            sum += buffer.getShort(i) & 0xffff;
        }
        sum = (sum >>> Short.SIZE) + (sum & 0xffff);
        buffer.putShort(at, (short) ~(sum + (sum >>> Short.SIZE)));
    }
}
