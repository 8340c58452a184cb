package io.fastdp.netlink.packet;

import io.fastdp.netlink.MessageVector;
import io.fastdp.netlink.NativeMemory;
import java.nio.ByteBuffer;

/**
 * Collects the datagrams that a {@link UdpSocket} is to send in one call, and afterwards holds the result for each. The
 * queue does not copy them, so their memory must not change until they are sent. Not thread-safe.
 *
 * <p>The queue uses UDP segmentation offload ({@code UDP_SEGMENT}, {@code linux/udp.h}). It joins successive datagrams
 * that have the same receiver and length; only the last may be shorter. The kernel splits them again as late as
 * possible, so the packets on the wire are the same as without offload.
 */
public final class DatagramQueue {
    /** {@code UDP_MAX_SEGMENTS} of kernels before 6.1. */
    private static final int MAX_SEGMENTS = 64;

    /** The largest payload of an IPv4 packet with a UDP header. */
    private static final int MAX_BYTES = 65_507;

    /** {@code CMSG_SPACE} and {@code CMSG_LEN} of a {@code u16}. */
    private static final int CONTROL_SPACE = 24;

    private static final int CONTROL_BYTES = 18;

    private final MessageVector messages;
    private final long[] highs;
    private final long[] lows;
    private final int[] ports;
    private final int[] lengths;
    private final long[] memory;
    private final int[] errors;
    private final int[] firsts;
    private int count;
    private int messageCount;
    private int messageBytes;
    private boolean messageOpen;
    private int failures;

    public DatagramQueue(int capacity) {
        this.messages = new MessageVector(capacity, capacity, InetSocketName.BYTES, CONTROL_SPACE);
        this.highs = new long[capacity];
        this.lows = new long[capacity];
        this.ports = new int[capacity];
        this.lengths = new int[capacity];
        this.memory = new long[capacity];
        this.errors = new int[capacity];
        this.firsts = new int[capacity + 1];
        ByteBuffer controls = messages.controls();
        for (int message = 0; message < capacity; message++) {
            controls.putLong(messages.controlOffset(message), CONTROL_BYTES)
                    .putInt(messages.controlOffset(message) + 8, UdpSocket.SOL_UDP)
                    .putInt(messages.controlOffset(message) + 12, UdpSocket.UDP_SEGMENT);
        }
    }

    /**
     * Adds a datagram for an address in the form of {@link InetSocketName}. After the queue has been sent, call {@link
     * #clear} first.
     *
     * @return false if there is no room
     */
    public boolean add(NativeMemory from, int offset, int length, long high, long low, int port) {
        if (count == ports.length) {
            return false;
        }
        highs[count] = high;
        lows[count] = low;
        ports[count] = port;
        lengths[count] = length;
        memory[count] = from.address() + offset;
        errors[count] = 0;
        count++;
        return true;
    }

    public int count() {
        return count;
    }

    /** Removes all datagrams and their results. */
    public void clear() {
        count = 0;
        failures = 0;
    }

    /** How many of the datagrams the kernel refused. */
    public int failures() {
        return failures;
    }

    /** The error number for a datagram that the kernel refused, such as 90 for {@code EMSGSIZE}; 0 if it was sent. */
    public int error(int datagram) {
        return errors[datagram];
    }

    MessageVector messages() {
        return messages;
    }

    /** Builds messages from a range of datagrams; returns how many. */
    int compose(int first, int end, boolean join) {
        messageCount = 0;
        messageOpen = false;
        for (int datagram = first; datagram < end; datagram++) {
            messages.vector(datagram, memory[datagram], lengths[datagram]);
            if (!join || !canAppend(datagram)) {
                begin(datagram);
            } else {
                messageBytes += lengths[datagram];
                messageOpen = lengths[datagram] == lengths[firsts[messageCount - 1]];
            }
        }
        firsts[messageCount] = end;
        for (int message = 0; message < messageCount; message++) {
            seal(message);
        }
        return messageCount;
    }

    private boolean canAppend(int datagram) {
        if (!messageOpen) {
            return false;
        }
        int first = firsts[messageCount - 1];
        return lengths[datagram] > 0
                && lengths[datagram] <= lengths[first]
                && lows[datagram] == lows[first]
                && highs[datagram] == highs[first]
                && ports[datagram] == ports[first]
                && datagram - first < MAX_SEGMENTS
                && messageBytes + lengths[datagram] <= MAX_BYTES;
    }

    private void begin(int datagram) {
        firsts[messageCount] = datagram;
        messageCount++;
        messageBytes = lengths[datagram];
        messageOpen = messageBytes > 0;
    }

    private void seal(int message) {
        int first = firsts[message];
        int number = firsts[message + 1] - first;
        messages.compose(message, first, number);
        InetSocketName.write(messages.names(), messages.nameOffset(message), highs[first], lows[first], ports[first]);
        messages.controlLength(message, number > 1 ? CONTROL_SPACE : 0);
        if (number > 1) {
            messages.controls().putShort(messages.controlOffset(message) + 16, (short) lengths[first]);
        }
    }

    /** The first datagram of a message; for the index after the last message, the end of the range. */
    int first(int message) {
        return firsts[message];
    }

    void failed(int datagram, int errno) {
        errors[datagram] = errno;
        failures++;
    }
}
