package io.fastdp.diagnostics.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.netlink.packet.PacketTap;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes packets in the pcapng format (draft-ietf-opsawg-pcapng), with the device name and direction of each packet.
 * Confined to one thread.
 */
final class PcapngWriter {
    private static final int SECTION = 0x0a0d_0d0a;
    private static final int INTERFACE = 1;
    private static final int STATISTICS = 5;
    private static final int PACKET = 6;
    private static final int BYTE_ORDER = 0x1a2b_3c4d;
    private static final int ETHERNET = 1;

    private static final int COMMENT = 1;
    private static final int NAME = 2;
    private static final int DESCRIPTION = 3;
    private static final int PROGRAM = 4;
    private static final int FLAGS = 2;
    private static final int RESOLUTION = 9;
    private static final int DROPPED = 5;

    private static final int INBOUND = 1;
    private static final int OUTBOUND = 2;
    private static final int MAX_TEXT = 1000;

    private final OutputStream out;
    private final Map<String, Integer> devices = new LinkedHashMap<>();
    private long written;

    /**
     * Writes the section header.
     *
     * @param program the application that writes the file
     * @param comment a description of the capture
     */
    PcapngWriter(OutputStream out, String program, String comment) throws IOException {
        this.out = out;
        Block header = new Block(SECTION);
        header.body.putInt(BYTE_ORDER).putShort((short) 1).putShort((short) 0).putLong(-1);
        write(header.option(COMMENT, comment).option(PROGRAM, program));
    }

    /** Returns the number of bytes written so far. */
    long size() {
        return written;
    }

    /**
     * Adds a packet.
     *
     * @param device the device's name, prefixed with its node or pod
     * @param description the device's role
     */
    void add(PacketTap.Packet packet, String device, String description) throws IOException {
        Integer number = devices.get(device);
        if (number == null) {
            number = devices.size();
            devices.put(device, number);
            Block block = new Block(INTERFACE);
            block.body.putShort((short) ETHERNET).putShort((short) 0).putInt(0);
            write(block.option(NAME, device).option(DESCRIPTION, description).option(RESOLUTION, new byte[] {9}));
        }
        long time = nanos(packet.time());
        Block block = new Block(PACKET, packet.octets().length);
        block.body
                .putInt(number)
                .putInt((int) (time >>> Integer.SIZE))
                .putInt((int) time)
                .putInt(packet.octets().length)
                .putInt(packet.length())
                .put(packet.octets());
        byte direction = (byte) (packet.outgoing() ? OUTBOUND : INBOUND);
        write(block.pad().option(FLAGS, new byte[] {direction, 0, 0, 0}));
    }

    /** Ends the file with the number of dropped packets. */
    void end(Instant now, long lost) throws IOException {
        long time = nanos(now);
        for (int number : devices.values()) {
            Block block = new Block(STATISTICS);
            block.body.putInt(number).putInt((int) (time >>> Integer.SIZE)).putInt((int) time);
            byte[] count = ByteBuffer.allocate(Long.BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(lost)
                    .array();
            write(block.option(DROPPED, count));
        }
        out.flush();
    }

    private static long nanos(Instant time) {
        return Duration.between(Instant.EPOCH, time).toNanos();
    }

    private void write(Block block) throws IOException {
        byte[] octets = block.done();
        out.write(octets);
        written += octets.length;
    }

    /** A pcapng block: type, length, body, options and the length again, each aligned to four bytes. */
    private static final class Block {
        private static final int ROOM = 4 * MAX_TEXT * 2 + 256;

        private final ByteBuffer body;

        Block(int type) {
            this(type, 0);
        }

        Block(int type, int octets) {
            body = ByteBuffer.allocate(ROOM + octets)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(type)
                    .putInt(0);
        }

        Block pad() {
            body.position(body.position() + Integer.BYTES - 1 & -Integer.BYTES);
            return this;
        }

        Block option(int code, String text) {
            return option(
                    code, text.substring(0, Math.min(text.length(), MAX_TEXT)).getBytes(UTF_8));
        }

        Block option(int code, byte[] value) {
            body.putShort((short) code).putShort((short) value.length).put(value);
            return pad();
        }

        byte[] done() {
            body.putInt(0);
            int length = body.position() + Integer.BYTES;
            body.putInt(length).putInt(Integer.BYTES, length);
            return Arrays.copyOf(body.array(), length);
        }
    }
}
