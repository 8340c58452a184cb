package io.fastdp.netlink.packet;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static io.fastdp.netlink.IpProtocols.TCP;

import java.nio.ByteBuffer;

/**
 * Coalesces consecutive TCP segments over IPv4 into one large frame, as generic receive offload (GRO) does. It is the
 * inverse of {@link FrameCutter}. Not thread-safe.
 *
 * <p>It joins segments under the conditions of the kernel's {@code tcp_gro_receive}. Each segment must continue the
 * byte stream of the previous one, with headers that otherwise match. Each must also have valid checksums, because
 * coalescing replaces them and would hide an error.
 */
final class TcpCoalescer {
    /**
     * Offset of the IPv4 header: only frames without VLAN tag and IPv4 options are joined, which is nearly all traffic.
     */
    static final int IP = ETHERNET_HEADER;

    static final int TRANSPORT = IP + 20;
    static final int CHECKSUM_OFFSET = 16;

    private static final int IP_LENGTH = IP + 2;
    private static final int IP_FRAGMENT = IP + 6;
    private static final int IP_CHECKSUM = IP + 10;
    private static final int IP_ADDRESSES = IP + 12;
    private static final int SEQUENCE = TRANSPORT + 4;
    private static final int ACKNOWLEDGEMENT = TRANSPORT + 8;
    private static final int DATA_OFFSET = TRANSPORT + 12;
    private static final int FLAGS = TRANSPORT + 13;
    private static final int WINDOW = TRANSPORT + 14;
    private static final int CHECKSUM = TRANSPORT + CHECKSUM_OFFSET;
    private static final int URGENT = TRANSPORT + 18;
    private static final int OPTIONS = TRANSPORT + 20;
    private static final int IPV4_WITHOUT_OPTIONS = 0x0800_45;
    private static final int MORE_OR_OFFSET = 0x3fff;
    private static final int ACK = 0x10;
    private static final int PSH = 0x08;
    private static final int LONGEST_PACKET = 65_535;
    private static final int MAX_SEGMENTS = 64;

    /** Ethernet, IPv4 without options and TCP with options. */
    private static final int MAX_HEADER_BYTES = TRANSPORT + 60;

    private final InternetChecksum checksum = new InternetChecksum();
    private byte[] header = new byte[MAX_HEADER_BYTES];
    private byte[] next = new byte[MAX_HEADER_BYTES];
    private ByteBuffer first = ByteBuffer.allocate(0);
    private int firstAt;
    private int headerBytes;
    private int segmentBytes;
    private int totalBytes;
    private int segments;
    private int lastFlags;
    private boolean firstChecksumValid;
    private boolean open;

    /** How many segments the run has: 1 also for a frame of any other kind. */
    int segments() {
        return segments;
    }

    /** How long the headers are, from the Ethernet header on. */
    int headerBytes() {
        return headerBytes;
    }

    /** How much data every segment has but the last. */
    int segmentBytes() {
        return segmentBytes;
    }

    /** Parses a frame; the caller then passes the same frame to {@link #append} or {@link #begin}. */
    void read(ByteBuffer bytes, int at, int length) {
        bytes.get(at, next, 0, Math.min(length, MAX_HEADER_BYTES));
    }

    /** Starts a new run with the frame that was read. */
    void begin(ByteBuffer bytes, int at, int length) {
        byte[] swapped = header;
        header = next;
        next = swapped;
        first = bytes;
        firstAt = at;
        segments = 1;
        firstChecksumValid = false;
        open = isSegment(header, length);
        if (open) {
            headerBytes = headerBytes(header);
            segmentBytes = length - headerBytes;
            totalBytes = segmentBytes;
            lastFlags = header[FLAGS];
            // The PSH flag ends a run, since the next segment comes later.
            open = (lastFlags & PSH) == 0;
        }
    }

    /** Appends the frame that was read if it continues the run; returns whether it did. */
    boolean append(ByteBuffer bytes, int at, int length) {
        if (!open || !isSegment(next, length) || !continues(length)) {
            return false;
        }
        firstChecksumValid = firstChecksumValid || hasValidChecksum(header, first, firstAt, headerBytes + segmentBytes);
        if (!firstChecksumValid || !hasValidChecksum(next, bytes, at, length)) {
            open = false;
            return false;
        }
        int data = length - headerBytes;
        totalBytes += data;
        segments++;
        lastFlags = next[FLAGS];
        open = data == segmentBytes && (lastFlags & PSH) == 0;
        return true;
    }

    private static int headerBytes(byte[] bytes) {
        return TRANSPORT + ((bytes[DATA_OFFSET] & 0xf0) >> 2);
    }

    private static boolean isSegment(byte[] bytes, int length) {
        return length > OPTIONS
                && Bytes.getInt(bytes, IP - Short.BYTES) >>> Byte.SIZE == IPV4_WITHOUT_OPTIONS
                && Bytes.getShort(bytes, IP_LENGTH) == length - IP
                && (Bytes.getShort(bytes, IP_FRAGMENT) & MORE_OR_OFFSET) == 0
                && bytes[IP + 9] == TCP
                && (bytes[FLAGS] & ~PSH) == ACK
                && headerBytes(bytes) >= OPTIONS
                && headerBytes(bytes) < length;
    }

    private boolean continues(int length) {
        int data = length - headerBytes;
        return segments < MAX_SEGMENTS
                && data <= segmentBytes
                && headerBytes - IP + totalBytes + data <= LONGEST_PACKET
                && Bytes.getInt(next, SEQUENCE) == Bytes.getInt(header, SEQUENCE) + totalBytes
                && Bytes.same(header, next, ACKNOWLEDGEMENT, FLAGS)
                && Bytes.same(header, next, WINDOW, CHECKSUM)
                && Bytes.same(header, next, URGENT, headerBytes)
                && Bytes.same(header, next, 0, IP_LENGTH)
                && Bytes.same(header, next, IP_FRAGMENT, IP_CHECKSUM)
                && Bytes.same(header, next, IP_ADDRESSES, SEQUENCE);
    }

    private boolean hasValidChecksum(byte[] headers, ByteBuffer bytes, int at, int length) {
        int tcpBytes = length - TRANSPORT;
        long sum = checksum.addData(pseudoHeader(headers, tcpBytes), bytes, at + TRANSPORT, tcpBytes);
        return InternetChecksum.finish(sum) == 0
                && InternetChecksum.finish(InternetChecksum.add(0, headers, IP, TRANSPORT - IP)) == 0;
    }

    private static long pseudoHeader(byte[] headers, int tcpBytes) {
        return InternetChecksum.add(TCP + (long) tcpBytes, headers, IP_ADDRESSES, 2 * Integer.BYTES);
    }

    /** Adapts the headers of the first frame to the whole run; the kernel completes the TCP checksum. */
    void seal() {
        int packetBytes = headerBytes - IP + totalBytes;
        Bytes.putShort(header, IP_LENGTH, packetBytes);
        Bytes.putShort(header, IP_CHECKSUM, 0);
        long ipSum = InternetChecksum.add(0, header, IP, TRANSPORT - IP);
        Bytes.putShort(header, IP_CHECKSUM, InternetChecksum.finish(ipSum));
        header[FLAGS] = (byte) lastFlags;
        long sum = pseudoHeader(header, packetBytes - (TRANSPORT - IP));
        Bytes.putShort(header, CHECKSUM, ~InternetChecksum.finish(sum));
        first.put(firstAt, header, 0, headerBytes);
    }
}
