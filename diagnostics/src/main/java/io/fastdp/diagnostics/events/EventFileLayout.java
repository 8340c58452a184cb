package io.fastdp.diagnostics.events;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Defines the layout of the file in which the {@link FlightRecorder} keeps the agent's recent log events. Stateless.
 *
 * <p>The file has a header, followed by fixed-size segments that are filled in turn as a ring buffer. An event never
 * spans segments. A reused segment may still contain old events, which are recognized by their lower sequence numbers.
 */
final class EventFileLayout {
    /** The first bytes of the file: its type and format version. */
    static final String FORMAT = "fastdp-events 1\n";

    static final int HEADER_SIZE = 4096;
    static final int SEGMENT_SIZE = 256 * 1024;
    /** Limits the file, with its header, to 32 MB. */
    static final int SEGMENT_COUNT = 127;

    /** Longer than any event. */
    private static final int SCAN_SIZE = 16 * 1024;

    /**
     * The most bytes read or written at once. The JDK keeps a direct buffer per thread that grows to the largest
     * transfer.
     */
    private static final int CHUNK_SIZE = 16 * 1024;

    private EventFileLayout() {}

    /** A segment with events. */
    record UsedSegment(int index, long firstNumber) {}

    static long position(int segment) {
        return HEADER_SIZE + (long) segment * SEGMENT_SIZE;
    }

    /** All segments with events, oldest first. */
    static List<UsedSegment> inOrder(FileChannel channel) throws IOException {
        List<UsedSegment> filled = new ArrayList<>();
        for (int i = 0; i < SEGMENT_COUNT && position(i) < channel.size(); i++) {
            byte[] head = read(channel, position(i), SCAN_SIZE);
            Optional<RecordedEvent> first = Optional.empty();
            for (int from = 0, to = end(head, 0); to >= 0 && first.isEmpty(); from = to + 1, to = end(head, from)) {
                first = RecordedEvent.parse(head, from, to);
            }
            if (first.isPresent()) {
                filled.add(new UsedSegment(i, first.get().number()));
            }
        }
        filled.sort(Comparator.comparingLong(UsedSegment::firstNumber));
        return filled;
    }

    /**
     * Reads the events of a segment in order; damaged ones are skipped.
     *
     * @return the offset for the next event
     */
    static int read(FileChannel channel, int segment, Consumer<RecordedEvent> reader) throws IOException {
        byte[] octets = read(channel, position(segment), SEGMENT_SIZE);
        long last = -1;
        int next = 0;
        for (int from = 0, to = end(octets, 0); to >= 0; from = to + 1, to = end(octets, from)) {
            Optional<RecordedEvent> event = RecordedEvent.parse(octets, from, to);
            if (event.isPresent() && event.get().number() > last) {
                last = event.get().number();
                next = to + 1;
                reader.accept(event.get());
            }
        }
        return next;
    }

    /** The index of the next line feed; -1 if there is none. */
    static int end(byte[] octets, int from) {
        for (int i = from; i < octets.length; i++) {
            if (octets[i] == '\n') {
                return i;
            }
        }
        return -1;
    }

    /** Reads the available bytes, up to a limit. */
    static byte[] read(FileChannel channel, long position, int limit) throws IOException {
        int length = Math.clamp(channel.size() - position, 0, limit);
        byte[] octets = new byte[length];
        int from = 0;
        int count = 0;
        while (from < length && count >= 0) {
            count = channel.read(chunk(octets, from), position + from);
            from += Math.max(0, count);
        }
        return from < length ? Arrays.copyOf(octets, from) : octets;
    }

    static void write(FileChannel channel, byte[] octets, long position) throws IOException {
        int from = 0;
        while (from < octets.length) {
            from += channel.write(chunk(octets, from), position + from);
        }
    }

    private static ByteBuffer chunk(byte[] octets, int from) {
        return ByteBuffer.wrap(octets, from, Math.min(CHUNK_SIZE, octets.length - from));
    }
}
