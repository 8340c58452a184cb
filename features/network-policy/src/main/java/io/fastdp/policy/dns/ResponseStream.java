package io.fastdp.policy.dns;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Chars;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Reassembles the DNS messages that a server sends over one TCP connection, each after its length (RFC 7766). Segments may
 * be repeated or out of order. Not thread-safe.
 */
final class ResponseStream {
    /** How far a segment may be ahead of the first missing byte: two messages of the largest size. */
    private static final int WINDOW = 1 << 17;
    /** An estimate of the heap that a stream or a buffered segment takes besides its data. */
    private static final int OVERHEAD = 256;

    private final int firstSequence;
    /** The segments that cannot be used yet, by their offsets in the stream. */
    private final NavigableMap<Long, byte[]> ahead = new TreeMap<>();

    private int bytesAhead;
    private long offset;
    private byte[] incomplete = new byte[0];

    /** The offset of the latest gap, and the time at which it was noticed. */
    private long gap = -1;

    private long gapNoticed;

    /** @param firstSequence the sequence number of the first byte of data */
    ResponseStream(int firstSequence) {
        this.firstSequence = firstSequence;
    }

    boolean startsAt(int sequence) {
        return firstSequence == sequence;
    }

    /** Whether all data before this sequence number has arrived. */
    boolean hasReached(int sequence) {
        return distanceTo(sequence) <= 0;
    }

    /** For how long data before this sequence number has been missing, in the unit of {@code now}; 0 if none is. */
    long missingFor(int sequence, long now) {
        if (hasReached(sequence)) {
            return 0;
        }
        if (gap != offset) {
            gap = offset;
            gapNoticed = now;
        }
        return now - gapNoticed;
    }

    private int distanceTo(int sequence) {
        return sequence - firstSequence - (int) offset;
    }

    /** Adds a segment, and returns the messages that it completes. */
    List<byte[]> add(int sequence, byte[] data) {
        int distance = distanceTo(sequence);
        if (data.length == 0 || distance > WINDOW || (distance > 0 && bytesAhead > WINDOW)) {
            return List.of();
        }
        byte[] known = ahead.get(offset + distance);
        if (known == null || known.length < data.length) {
            ahead.put(offset + distance, data);
            bytesAhead += data.length + (known == null ? OVERHEAD : -known.length);
        }
        while (!ahead.isEmpty() && ahead.firstKey() <= offset) {
            Map.Entry<Long, byte[]> next = ahead.pollFirstEntry();
            byte[] segment = next.getValue();
            bytesAhead -= segment.length + OVERHEAD;
            int repeated = (int) Math.min(segment.length, offset - next.getKey());
            incomplete = Bytes.concat(incomplete, Arrays.copyOfRange(segment, repeated, segment.length));
            offset += segment.length - repeated;
        }
        return takeMessages();
    }

    private List<byte[]> takeMessages() {
        List<byte[]> messages = new ArrayList<>();
        int start = 0;
        while (incomplete.length - start >= Short.BYTES) {
            int end = start + Short.BYTES + Chars.fromBytes(incomplete[start], incomplete[start + 1]);
            if (end > incomplete.length) {
                break;
            }
            messages.add(Arrays.copyOfRange(incomplete, start + Short.BYTES, end));
            start = end;
        }
        incomplete = Arrays.copyOfRange(incomplete, start, incomplete.length);
        return messages;
    }

    /** An estimate of the heap that the stream takes, in bytes. */
    int size() {
        return OVERHEAD + bytesAhead + incomplete.length;
    }
}
