package io.fastdp.diagnostics.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Instant;
import java.util.Optional;

/**
 * A timestamp that shows when the agent was last alive. It is stored in the header of the event log file that the
 * {@link FlightRecorder} writes. The agent updates it every few seconds, so the time of a crash is known afterwards.
 * Immutable.
 *
 * @param time the time of the update
 * @param process the agent's process id, in its own PID namespace
 * @param ended whether the agent shut down cleanly
 */
public record LivenessRecord(Instant time, long process, boolean ended) {
    private static final int POSITION = 64;
    private static final int LENGTH = 96;
    private static final String ENDED = "ended";

    void write(FileChannel channel) throws IOException {
        String fields = time.toEpochMilli() + " " + process + " " + (ended ? ENDED : "runs") + "\n";
        EventFileLayout.write(channel, RecordedEvent.withChecksum(fields.getBytes(UTF_8)), POSITION);
    }

    static Optional<LivenessRecord> read(FileChannel channel) throws IOException {
        byte[] octets = EventFileLayout.read(channel, POSITION, LENGTH);
        int end = EventFileLayout.end(octets, 0);
        return RecordedEvent.verified(octets, 0, end < 0 ? octets.length : end)
                .map(line -> line.split(" ", -1))
                .filter(fields -> fields.length == 3)
                .map(fields -> new LivenessRecord(
                        Instant.ofEpochMilli(Long.parseLong(fields[0])),
                        Long.parseLong(fields[1]),
                        fields[2].equals(ENDED)));
    }
}
