package io.fastdp.sleeve.wire;

import io.fastdp.mesh.peer.PeerName;
import java.nio.ByteBuffer;

/**
 * Assembles Ethernet frames into one sleeve packet, leaving room for the
 * sequence number and authenticator of encryption. An instance is reused for successive packets and is not thread-safe.
 */
public final class PacketWriter {
    private final long self;
    private final int headerLength;
    private ByteBuffer packet = ByteBuffer.allocate(0);
    private int start;
    private int end;
    private int aggregated;
    private int frames;

    /** A writer of the packets that {@code self} sends to one peer, sealed or not. */
    public PacketWriter(PeerName self, boolean sealed) {
        this.self = self.value();
        headerLength = PacketFormat.headerLength(sealed);
    }

    /**
     * Begins a packet at {@code start} of a buffer in big-endian order; its position is not used.
     *
     * @param aggregated the size up to which further frames are added, at most {@link PacketFormat#LARGEST_PAYLOAD};
     *     the first frame alone may be longer, up to that maximum, since only IP fragmentation can split a packet
     */
    public void begin(ByteBuffer buffer, int start, int aggregated) {
        PacketFormat.requireNetworkOrder(buffer);
        packet = buffer;
        this.start = start;
        this.aggregated = aggregated;
        frames = 0;
        PacketFormat.putName(buffer, start, self);
        end = start + headerLength;
    }

    /** Appends a frame; false, and nothing has changed, if it does not fit. */
    public boolean append(long source, long destination, ByteBuffer from, int offset, int length) {
        if (!fits(length)) {
            return false;
        }
        packet.put(header(source, destination, length), from, offset, length);
        return true;
    }

    /** Appends a control frame. Returns false and changes nothing if it does not fit. */
    public boolean append(long destination, SpecialFrame frame) {
        if (!fits(frame.length())) {
            return false;
        }
        frame.writeTo(packet, header(self, destination, frame.length()));
        return true;
    }

    /** Whether a frame of that length can be appended. */
    public boolean fits(int length) {
        int room = frames == 0 ? Math.min(PacketFormat.LARGEST_PAYLOAD, packet.limit() - start) : aggregated;
        return frames < PacketFormat.MOST_FRAMES && end - start + PacketFormat.FRAME_HEADER + length <= room;
    }

    /** Writes a frame's header and reserves the space for its content; returns where that begins. */
    private int header(long source, long destination, int length) {
        PacketFormat.putName(packet, end, source);
        PacketFormat.putName(packet, end + PacketFormat.NAME, destination);
        packet.putShort(end + 2 * PacketFormat.NAME, (short) length);
        int frame = end + PacketFormat.FRAME_HEADER;
        end = frame + length;
        frames++;
        return frame;
    }

    /** Where in the buffer the packet ends. */
    public int end() {
        return end;
    }
}
