package io.fastdp.sleeve.frame;

import io.fastdp.netlink.HeaderLengths;
import java.nio.ByteBuffer;

/**
 * Fragments the IPv4 packet of a frame that exceeds the path MTU and has no DF bit (RFC 791 section 3.2). An instance
 * is reused for successive frames and is not thread-safe.
 *
 * <pre>{@code
 * for (fragments.of(frame, start, length, mtu); fragments.next(out, 0); ) { … fragments.length() … }
 * }</pre>
 */
public final class InnerFragments {
    private static final int UNIT = 8;

    private ByteBuffer frame = ByteBuffer.allocate(0);
    private int start;
    private int ip;
    private int headers;
    private int maxData;
    private int at;
    private int end;
    private int length;

    /**
     * Starts fragmenting a frame. There are no fragments if it is not IPv4, if its packet is longer than the frame, or
     * if its headers leave no room for data.
     *
     * @param mtu the maximum size of a fragment after its Ethernet header, in octets
     */
    public void of(ByteBuffer frame, int start, int length, int mtu) {
        this.frame = frame;
        this.start = start;
        at = 0;
        end = 0;
        ip = InnerIpv4.offset(frame, start, length);
        if (ip == 0) {
            return;
        }
        headers = ip + InnerIpv4.headerLength(frame, start + ip);
        maxData = HeaderLengths.ETHERNET_HEADER + mtu - headers & -UNIT;
        int packetEnd = ip + (frame.getShort(start + ip + InnerIpv4.TOTAL_LENGTH) & 0xffff);
        if (maxData > 0 && packetEnd <= length) {
            at = headers;
            end = packetEnd;
        }
    }

    /** Writes the next fragment, a frame, to {@code out} at {@code to}; false if there is none. */
    public boolean next(ByteBuffer out, int to) {
        if (at >= end) {
            return false;
        }
        int data = Math.min(maxData, end - at);
        length = headers + data;
        out.put(to, frame, start, headers);
        out.put(to + headers, frame, start + at, data);
        int header = to + ip;
        out.putShort(header + InnerIpv4.TOTAL_LENGTH, (short) (length - ip));
        out.putShort(header + InnerIpv4.FLAGS_AND_OFFSET, (short) flagsAndOffset(data));
        InnerIpv4.putChecksum(out, header, headers - ip, header + InnerIpv4.CHECKSUM);
        if (ip > HeaderLengths.ETHERNET_HEADER) {
            out.putShort(to + InnerIpv4.TYPE, (short) (length - HeaderLengths.ETHERNET_HEADER));
        }
        at += data;
        return true;
    }

    private int flagsAndOffset(int data) {
        int original = InnerIpv4.flagsAndOffset(frame, start + ip);
        int offset = (original & InnerIpv4.OFFSET) + (at - headers) / UNIT;
        int flags = original & ~InnerIpv4.OFFSET;
        return flags | (offset & InnerIpv4.OFFSET) | (at + data < end ? InnerIpv4.MORE_FRAGMENTS : 0);
    }

    /** Octets of the fragment that was written last. */
    public int length() {
        return length;
    }
}
