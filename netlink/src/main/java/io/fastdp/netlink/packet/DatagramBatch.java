package io.fastdp.netlink.packet;

import io.fastdp.netlink.MessageVector;
import java.nio.ByteBuffer;

/**
 * A reusable buffer for the datagrams that a {@link UdpSocket} receives in one call. It gives each datagram's offset
 * and sender, and its content is valid until the next call. Datagrams that the kernel coalesced (UDP GRO) are split
 * again. Not thread-safe.
 */
public final class DatagramBatch extends ReceiveBatch {
    private static final int SLOT_BYTES = 64 * 1024;

    /** {@code CMSG_SPACE(sizeof(int))}, with the segment size after the 16 bytes of {@code struct cmsghdr}. */
    private static final int CONTROL_BYTES = 24;

    private static final int CONTROL_LEVEL = 8;
    private static final int CONTROL_TYPE = 12;
    private static final int CONTROL_DATA = 16;

    /** More than the kernel coalesces: 64 until Linux 6.1, 128 since. */
    private static final int MAX_SEGMENTS = 256;

    private final long[] highs;
    private final long[] lows;
    private final int[] ports;

    /** @param slots how many datagrams at most, if none are joined; each takes 64 KiB */
    public DatagramBatch(int slots) {
        super(new MessageVector(slots, slots, InetSocketName.BYTES, CONTROL_BYTES), SLOT_BYTES, slots * MAX_SEGMENTS);
        this.highs = new long[slots * MAX_SEGMENTS];
        this.lows = new long[slots * MAX_SEGMENTS];
        this.ports = new int[slots * MAX_SEGMENTS];
        messages.receiveInto(memory, SLOT_BYTES);
    }

    @Override
    void add(int slot) {
        int name = messages.nameOffset(slot);
        long high = InetSocketName.high(messages.names(), name);
        long low = InetSocketName.low(messages.names(), name);
        int port = InetSocketName.port(messages.names(), name);
        int left = messages.transferred(slot);
        int each = Math.max(joinedBytes(slot, left), 1);
        int at = slot * SLOT_BYTES;
        do {
            int length = Math.min(each, left);
            offsets[count] = at;
            lengths[count] = length;
            highs[count] = high;
            lows[count] = low;
            ports[count] = port;
            count++;
            at += length;
            left -= length;
        } while (left > 0 && count < offsets.length);
    }

    /** Length of each joined datagram except the last. */
    private int joinedBytes(int slot, int whole) {
        ByteBuffer controls = messages.controls();
        int at = messages.controlOffset(slot);
        boolean joined = messages.controlLength(slot) > CONTROL_DATA
                && controls.getInt(at + CONTROL_LEVEL) == UdpSocket.SOL_UDP
                && controls.getInt(at + CONTROL_TYPE) == UdpSocket.UDP_GRO;
        return joined ? controls.getInt(at + CONTROL_DATA) : whole;
    }

    /** The first half of the sender's address of either family, as {@link InetSocketName} has it. */
    public long high(int datagram) {
        return highs[datagram];
    }

    /** The second half. */
    public long low(int datagram) {
        return lows[datagram];
    }

    /** The sender's UDP port. */
    public int port(int datagram) {
        return ports[datagram];
    }
}
