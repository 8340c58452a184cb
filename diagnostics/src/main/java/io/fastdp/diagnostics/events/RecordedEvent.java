package io.fastdp.diagnostics.events;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import io.fastdp.base.log.LogLevel;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * One log message of the agent, as the {@link FlightRecorder} keeps it for {@code fastdp events}. In the file it is one
 * line with a checksum. Immutable.
 *
 * @param number a sequence number, which increases by one with each event
 * @param time when it was logged, with microsecond precision
 * @param text the message; it has no control characters, except line feeds before the lines of a stack trace
 */
public record RecordedEvent(long number, Instant time, LogLevel level, String text) {
    private static final int CHECKSUM = 8;
    private static final int FIELDS = 4;

    /** Replaces line feeds within an event, as a line feed ends an event in the file. */
    private static final char LINE_FEED_WITHIN = '\r';

    /** The event as {@code checksum number microseconds level text}, with a line feed. */
    byte[] line() {
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, time);
        String fields = number + " " + micros + " " + level + " " + text.replace('\n', LINE_FEED_WITHIN) + "\n";
        return withChecksum(fields.getBytes(UTF_8));
    }

    /** Prefixes a line with its checksum. */
    static byte[] withChecksum(byte[] fields) {
        return Bytes.concat(checksum(fields, 0, fields.length - 1), new byte[] {' '}, fields);
    }

    private static byte[] checksum(byte[] octets, int from, int to) {
        CRC32C sum = new CRC32C();
        sum.update(octets, from, to - from);
        return HexFormat.of().toHexDigits((int) sum.getValue()).getBytes(ISO_8859_1);
    }

    /** Verifies and strips a line's checksum; empty if the line is damaged. */
    static Optional<String> verified(byte[] octets, int from, int to) {
        int fields = from + CHECKSUM + 1;
        if (to <= fields || octets[fields - 1] != ' ') {
            return Optional.empty();
        }
        byte[] expected = checksum(octets, fields, to);
        return Arrays.equals(octets, from, from + CHECKSUM, expected, 0, CHECKSUM)
                ? Optional.of(new String(octets, fields, to - fields, UTF_8))
                : Optional.empty();
    }

    /** Reads a line without its line feed; empty if it is damaged. */
    static Optional<RecordedEvent> parse(byte[] octets, int from, int to) {
        return verified(octets, from, to).map(line -> line.split(" ", FIELDS)).flatMap(RecordedEvent::of);
    }

    private static Optional<RecordedEvent> of(String[] fields) {
        if (fields.length != FIELDS) {
            return Optional.empty();
        }
        try {
            return Optional.of(new RecordedEvent(
                    Long.parseLong(fields[0]),
                    Instant.EPOCH.plus(Long.parseLong(fields[1]), ChronoUnit.MICROS),
                    LogLevel.parse(fields[2]).orElse(LogLevel.INFO),
                    fields[3].replace(LINE_FEED_WITHIN, '\n')));
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            return Optional.empty();
        }
    }
}
