package io.fastdp.netlink.packet;

import io.fastdp.netlink.MessageVector;
import io.fastdp.netlink.NativeMemory;

/** A reusable buffer for the packets that a socket receives in one call, valid until the next call. Not thread-safe. */
public abstract sealed class ReceiveBatch permits DatagramBatch, FrameBatch {
    final MessageVector messages;
    final NativeMemory memory;
    final int[] offsets;
    final int[] lengths;
    int count;
    private long truncated;

    ReceiveBatch(MessageVector messages, int slotBytes, int mostPackets) {
        this.messages = messages;
        this.memory = NativeMemory.ofNetworkOrder(messages.count() * slotBytes);
        this.offsets = new int[mostPackets];
        this.lengths = new int[mostPackets];
    }

    /** Reads the results of the kernel in the first slots. */
    final void accept(int received) {
        count = 0;
        for (int slot = 0; slot < received; slot++) {
            if (messages.truncated(slot)) {
                truncated++;
            } else {
                add(slot);
            }
        }
    }

    /** Appends the packets of a slot. */
    abstract void add(int slot);

    public final int count() {
        return count;
    }

    /** The memory with all packets, in network byte order; the receiver may also write to it. */
    public final NativeMemory memory() {
        return memory;
    }

    /** The offset of a datagram's payload, or of a frame's destination address. */
    public final int offset(int packet) {
        return offsets[packet];
    }

    public final int length(int packet) {
        return lengths[packet];
    }

    /** How many packets since the start were too long for a slot, and left out. */
    public final long truncated() {
        return truncated;
    }
}
