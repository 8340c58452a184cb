package io.fastdp.diagnostics.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.fastdp.base.file.PrivateFiles;
import io.fastdp.base.log.LogLevel;
import io.fastdp.netlink.AdvisoryLock;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the agent's log events to the file that {@code fastdp events} reads. The file is a ring buffer that
 * overwrites its oldest events. Events survive a crash of the process, but are not synced to disk, so a power failure
 * may lose the last seconds. Not thread-safe.
 */
final class EventFileWriter implements Closeable {
    /**
     * Segments that are allocated at the creation of the file, so that events can be recorded even if the disk fills up
     * later.
     */
    private static final int RESERVED = 4;

    private static final Logger LOG = LoggerFactory.getLogger(EventFileWriter.class);

    private final Path path;
    private final FileChannel channel;
    private final AdvisoryLock lock;
    private final Optional<LivenessRecord> previousLiveness;
    private int segment;
    private int offset;
    private long next;

    private EventFileWriter(Path path, FileChannel channel, AdvisoryLock lock) throws IOException {
        this.path = path;
        this.channel = channel;
        this.lock = lock;
        this.previousLiveness = LivenessRecord.read(channel);
        List<EventFileLayout.UsedSegment> filled = EventFileLayout.inOrder(channel);
        if (!filled.isEmpty()) {
            this.segment = filled.getLast().index();
            this.offset = EventFileLayout.read(channel, segment, event -> next = event.number() + 1);
        }
    }

    /**
     * Opens a file and continues after its newest complete event. A file of another format is moved aside.
     *
     * @throws IOException on an I/O error, or if another agent is writing the file
     */
    static EventFileWriter open(Path file) throws IOException {
        Path path = file.toAbsolutePath();
        Files.createDirectories(path.getParent());
        FileChannel channel = FileChannel.open(path, Set.of(CREATE, READ, WRITE), PrivateFiles.ownerOnly());
        Optional<AdvisoryLock> lock = Optional.empty();
        try {
            lock = AdvisoryLock.exclusive(path);
            if (lock.isEmpty()) {
                throw new IOException("another agent is writing it");
            }
            if (initialize(channel)) {
                return new EventFileWriter(path, channel, lock.get());
            }
            Path aside = path.resolveSibling(path.getFileName() + ".damaged");
            Files.move(path, aside, REPLACE_EXISTING);
            LOG.warn("{} has an unknown format or is damaged; it was moved to {}", path, aside);
        } catch (IOException | RuntimeException e) {
            close(channel, lock);
            throw e;
        }
        close(channel, lock);
        return open(path);
    }

    /** Returns whether the file has the current format; an empty file is initialized. */
    private static boolean initialize(FileChannel channel) throws IOException {
        byte[] format = EventFileLayout.read(channel, 0, EventFileLayout.FORMAT.length());
        String found = new String(format, UTF_8);
        if (found.chars().anyMatch(octet -> octet != 0)) {
            return found.equals(EventFileLayout.FORMAT);
        }
        EventFileLayout.write(channel, EventFileLayout.FORMAT.getBytes(UTF_8), 0);
        for (int i = 0; i < RESERVED; i++) {
            EventFileLayout.write(channel, new byte[EventFileLayout.SEGMENT_SIZE], EventFileLayout.position(i));
        }
        return true;
    }

    /** The last liveness record of the previous agent. */
    Optional<LivenessRecord> previousLiveness() {
        return previousLiveness;
    }

    void append(Instant time, LogLevel level, String text) throws IOException {
        byte[] line = new RecordedEvent(next, time, level, text).line();
        if (offset + line.length > EventFileLayout.SEGMENT_SIZE) {
            segment = (segment + 1) % EventFileLayout.SEGMENT_COUNT;
            offset = 0;
        }
        long position = EventFileLayout.position(segment) + offset;
        try {
            EventFileLayout.write(channel, line, position);
        } catch (IOException e) {
            if (segment == 0 || position + line.length <= channel.size()) {
                throw e;
            }
            // The disk is full, so the file cannot grow and its oldest events are overwritten.
            segment = 0;
            offset = 0;
            EventFileLayout.write(channel, line, EventFileLayout.position(0));
        }
        offset += line.length;
        next++;
    }

    void writeLiveness(LivenessRecord liveness) throws IOException {
        liveness.write(channel);
    }

    /** Whether the file still exists under its path. */
    boolean exists() {
        return Files.exists(path);
    }

    @Override
    public void close() throws IOException {
        close(channel, Optional.of(lock));
    }

    private static void close(FileChannel channel, Optional<AdvisoryLock> lock) throws IOException {
        lock.ifPresent(AdvisoryLock::close);
        channel.close();
    }
}
