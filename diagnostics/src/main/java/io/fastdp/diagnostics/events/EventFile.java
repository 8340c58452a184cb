package io.fastdp.diagnostics.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.READ;

import io.fastdp.base.file.AgentFile;
import io.fastdp.netlink.AdvisoryLock;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the file to which the agent's {@link FlightRecorder} writes its recent log events, for {@code fastdp events}.
 * It works whether the agent is running, hung or stopped. Stateless.
 *
 * @param path the file
 */
public record EventFile(Path path) {

    /** The file of the agent with this {@code --db-prefix}. */
    public static EventFile of(String dbPrefix) {
        return new EventFile(AgentFile.EVENTS.path(dbPrefix));
    }

    /**
     * Reads all events after a number, oldest first.
     *
     * @return the highest number in the file; -1 if it has no events
     * @throws IOException the file is missing, not readable for this user, or of another version
     */
    public long read(long after, Consumer<RecordedEvent> reader) throws IOException {
        try (FileChannel channel = FileChannel.open(path, READ)) {
            String format = new String(EventFileLayout.read(channel, 0, EventFileLayout.FORMAT.length()), UTF_8);
            if (!format.isEmpty() && !format.equals(EventFileLayout.FORMAT)) {
                throw new IOException("it was written by another version of fastdp, or is damaged");
            }
            long[] last = {-1};
            List<EventFileLayout.UsedSegment> filled = EventFileLayout.inOrder(channel);
            for (int i = 0; i < filled.size(); i++) {
                boolean old = i + 1 < filled.size() && filled.get(i + 1).firstNumber() <= after + 1;
                if (!old) {
                    EventFileLayout.read(channel, filled.get(i).index(), event -> {
                        // The agent may have overwritten the segment since the order was determined.
                        if (event.number() > Math.max(after, last[0])) {
                            reader.accept(event);
                        }
                        last[0] = Math.max(last[0], event.number());
                    });
                }
            }
            return last[0];
        }
    }

    /** The last liveness record that the agent wrote. */
    public Optional<LivenessRecord> liveness() throws IOException {
        try (FileChannel channel = FileChannel.open(path, READ)) {
            return LivenessRecord.read(channel);
        }
    }

    /** Whether the agent that writes the file is still running. */
    public boolean isBeingWritten() throws IOException {
        Optional<AdvisoryLock> lock = AdvisoryLock.shared(path);
        lock.ifPresent(AdvisoryLock::close);
        return lock.isEmpty();
    }
}
