package io.fastdp.netlink.packet;

import io.fastdp.netlink.MessageVector;
import io.fastdp.netlink.NativeMemory;

/**
 * Frames that a {@link FrameSocket} sends in one call. They are not copied: the caller must not use their memory until
 * they are sent, and the queue may change it. Not thread-safe.
 *
 * <p>Successive segments of one TCP connection are sent as one large frame. The kernel splits it only if the receiving
 * device requires that; a container on this host receives it whole.
 */
public final class FrameQueue {
    private final MessageVector messages;
    private final VirtioHeader headers;
    private final TcpCoalescer run = new TcpCoalescer();
    private final NativeMemory[] memory;
    private final int[] offsets;
    private final int[] lengths;
    private final int[] firsts;
    private int count;
    private int messageCount;
    private int vectorCount;

    public FrameQueue(int capacity) {
        // A single frame takes two vectors, and n joined frames take n + 2.
        this.messages = new MessageVector(capacity, 2 * capacity, 0, 0);
        this.headers = new VirtioHeader(capacity);
        this.memory = new NativeMemory[capacity];
        this.offsets = new int[capacity];
        this.lengths = new int[capacity];
        this.firsts = new int[capacity + 1];
    }

    /** Adds a frame from its destination address on, checksums complete; false if there is no room. */
    public boolean add(NativeMemory from, int offset, int length) {
        if (count == memory.length) {
            return false;
        }
        memory[count] = from;
        offsets[count] = offset;
        lengths[count] = length;
        run.read(from.bytes(), offset, length);
        if (count == 0 || !run.append(from.bytes(), offset, length)) {
            seal();
            firsts[messageCount] = count;
            messageCount++;
            run.begin(from.bytes(), offset, length);
        }
        count++;
        return true;
    }

    /** Completes the last message, if there is one. */
    private void seal() {
        if (count == 0) {
            return;
        }
        int message = messageCount - 1;
        int first = firsts[message];
        int firstVector = vectorCount;
        vector(headers.address(message), VirtioHeader.BYTES);
        if (run.segments() == 1) {
            headers.set(message, 0, VirtioHeader.NOT_SEGMENTED, 0, 0, 0, 0);
            vector(memory[first].address() + offsets[first], lengths[first]);
        } else {
            run.seal();
            int headerBytes = run.headerBytes();
            headers.set(
                    message,
                    VirtioHeader.NEEDS_CHECKSUM,
                    VirtioHeader.TCP_IPV4,
                    headerBytes,
                    run.segmentBytes(),
                    TcpCoalescer.TRANSPORT,
                    TcpCoalescer.CHECKSUM_OFFSET);
            vector(memory[first].address() + offsets[first], headerBytes);
            for (int frame = first; frame < count; frame++) {
                vector(memory[frame].address() + offsets[frame] + headerBytes, lengths[frame] - headerBytes);
            }
        }
        messages.compose(message, firstVector, vectorCount - firstVector);
    }

    private void vector(long address, int length) {
        messages.vector(vectorCount, address, length);
        vectorCount++;
    }

    public int count() {
        return count;
    }

    /** Discards the frames, as sending does. */
    public void clear() {
        count = 0;
        messageCount = 0;
        vectorCount = 0;
    }

    MessageVector messages() {
        return messages;
    }

    /** Completes all messages; returns how many there are. */
    int finish() {
        seal();
        firsts[messageCount] = count;
        return messageCount;
    }

    /** How many frames are in a message. */
    int frames(int message) {
        return firsts[message + 1] - firsts[message];
    }
}
