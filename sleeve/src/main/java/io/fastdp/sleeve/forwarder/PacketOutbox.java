package io.fastdp.sleeve.forwarder;

import io.fastdp.netlink.NativeMemory;
import io.fastdp.sleeve.wire.SpecialFrame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The send buffer of sleeve, the user-space UDP overlay. It packs the outgoing Ethernet frames of all connections into
 * UDP packets. Frames for the same connection and with the same DF (don't fragment) setting share a packet, up to the
 * path MTU. The packets are sent on {@link #flush}, or when the buffer is full. Only the thread of the sleeve event
 * loop may use it.
 */
final class PacketOutbox {
    private static final int BYTES = 1 << 20;
    /** The maximum number of packets in the outbox. */
    static final int MAX_PACKETS = 1024;

    /** The maximum size of a shared packet, that of a jumbo frame, since an unmeasured path may have no limit. */
    private static final int MAX_SHARED_PACKET = 9_000;

    /** Packets begin at word boundaries. */
    private static final int ALIGNMENT = Long.BYTES;

    private final NativeMemory memory = NativeMemory.ofNetworkOrder(BYTES);
    private final int[] offsets = new int[MAX_PACKETS];
    private final int[] lengths = new int[MAX_PACKETS];
    private final int[] following = new int[MAX_PACKETS];
    private final List<ChannelQueue> used = new ArrayList<>();
    private final PacketSender packetSender;
    private final TrafficCounters counts;
    private int top;
    private int begun;
    private int finished;

    PacketOutbox(PacketSender packetSender, TrafficCounters counts) {
        this.packetSender = packetSender;
        this.counts = counts;
    }

    /** Adds a frame. Its length must fit into the queue's packets. */
    void add(ChannelQueue queue, long source, long destination, ByteBuffer frame, int offset, int length) {
        if (!queue.isOpen || !queue.writer.append(source, destination, frame, offset, length)) {
            int least = queue.headers + length;
            begin(queue, Math.max(least, Math.min(queue.link.view().maxPayload(), MAX_SHARED_PACKET)));
            queue.writer.append(source, destination, frame, offset, length);
        }
        counts.frameOut();
    }

    /** Adds a control frame in a packet of its own, because its length tests the path. */
    void add(ChannelQueue queue, SpecialFrame frame) {
        begin(queue, queue.headers + frame.length());
        queue.writer.append(queue.link.peer(), frame);
        counts.frameOut();
        finish(queue);
    }

    private void begin(ChannelQueue queue, int room) {
        finish(queue);
        if (top + room > BYTES || begun == MAX_PACKETS) {
            flush();
        }
        if (!queue.isUsed) {
            queue.isUsed = true;
            used.add(queue);
        }
        queue.isOpen = true;
        queue.start = top;
        queue.writer.begin(memory.bytes(), top, room);
        top = aligned(top + room);
        queue.roomEnd = top;
        begun++;
    }

    private static int aligned(int at) {
        return (at + ALIGNMENT - 1) & -ALIGNMENT;
    }

    private void finish(ChannelQueue queue) {
        if (!queue.isOpen) {
            return;
        }
        queue.isOpen = false;
        int end = queue.writer.end();
        if (queue.sealer != null) {
            queue.sealer.seal(memory.bytes(), queue.start, end, queue.dontFragment);
        }
        if (queue.roomEnd == top) {
            top = aligned(end);
        }
        offsets[finished] = queue.start;
        lengths[finished] = end - queue.start;
        following[finished] = ChannelQueue.NONE;
        if (queue.last == ChannelQueue.NONE) {
            queue.first = finished;
        } else {
            following[queue.last] = finished;
        }
        queue.last = finished;
        finished++;
    }

    boolean isEmpty() {
        return used.isEmpty();
    }

    /** Sends all packets. */
    void flush() {
        if (used.isEmpty()) {
            return;
        }
        used.forEach(this::finish);
        packetSender.send(this);
        for (ChannelQueue queue : used) {
            queue.first = ChannelQueue.NONE;
            queue.last = ChannelQueue.NONE;
            queue.isUsed = false;
        }
        used.clear();
        top = 0;
        begun = 0;
        finished = 0;
    }

    /** The channels with packets in this outbox. */
    List<ChannelQueue> used() {
        return used;
    }

    NativeMemory memory() {
        return memory;
    }

    int offset(int packet) {
        return offsets[packet];
    }

    int length(int packet) {
        return lengths[packet];
    }

    /** The next packet of the same queue, or {@link ChannelQueue#NONE}. */
    int following(int packet) {
        return following[packet];
    }
}
