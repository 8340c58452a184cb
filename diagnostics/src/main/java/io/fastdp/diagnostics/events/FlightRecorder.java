package io.fastdp.diagnostics.events;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.log.LogLevel;
import io.fastdp.base.log.LogOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the agent's log lines, including debug lines that are not printed, to the file that {@code fastdp events}
 * reads. Writes on its own thread, {@code fastdp-recorder}, so other threads never wait for the disk. A write failure
 * only loses events.
 */
public final class FlightRecorder implements LogOutput.Listener, AutoCloseable {
    private static final Duration LIVENESS_INTERVAL = Duration.ofSeconds(10);
    private static final Duration PERIOD = Duration.ofMinutes(1);
    /** Exceeded only by a disk that hangs. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final int QUEUE_SIZE = 1024;
    private static final int MAX_TEXT_LENGTH = 2000;
    private static final Logger LOG = LoggerFactory.getLogger(FlightRecorder.class);

    private final Path path;
    private final boolean createdFile;
    private final LogOutput log;
    private final BlockingQueue<LogLine> queue = new ArrayBlockingQueue<>(QUEUE_SIZE);
    private final AtomicLong lost = new AtomicLong();
    private final EventDeduplicator deduplicator = new EventDeduplicator();
    private final Thread thread = Threads.of("fastdp-recorder", this::run);
    private Optional<EventFileWriter> writer = Optional.empty();
    private long periodStart = System.nanoTime();
    private boolean wasOpened;
    private boolean failureLogged;
    private final CountDownLatch closing = new CountDownLatch(1);

    private record LogLine(Instant time, LogLevel level, String text) {}

    private FlightRecorder(Path path, LogOutput log) {
        this.path = path;
        this.createdFile = !Files.exists(path);
        this.log = log;
    }

    /** Starts to record the lines of a log. */
    public static FlightRecorder start(EventFile file, LogOutput log) {
        FlightRecorder recorder = new FlightRecorder(file.path(), log);
        log.setListener(Optional.of(recorder));
        recorder.thread.start();
        return recorder;
    }

    @Override
    public void onLine(Instant time, LogLevel level, String text) {
        String kept = text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "…" : text;
        if (!queue.offer(new LogLine(time, level, kept))) {
            lost.incrementAndGet();
        }
    }

    private void run() {
        try {
            while (closing.getCount() > 0) {
                try {
                    open();
                    LogLine next = queue.poll(LIVENESS_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                    if (next == null && !writer.orElseThrow().exists()) {
                        release(); // another program removed the file
                        continue;
                    }
                    writer.orElseThrow().writeLiveness(liveness(false));
                    write(next);
                } catch (IOException | RuntimeException e) {
                    fail(e);
                    var _ = closing.await(LIVENESS_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                }
            }
            end();
        } catch (InterruptedException e) {
            release();
        }
    }

    private void open() throws IOException {
        if (writer.isPresent()) {
            return;
        }
        EventFileWriter opened = EventFileWriter.open(path);
        writer = Optional.of(opened);
        Optional<LivenessRecord> crashed =
                opened.previousLiveness().filter(liveness -> !liveness.ended() && !wasOpened);
        wasOpened = true;
        if (crashed.isPresent()) {
            opened.append(
                    Instant.now(),
                    LogLevel.WARNING,
                    "The previous agent was killed or crashed, or its host went down, after "
                            + LogOutput.time(crashed.get().time()));
        }
        opened.writeLiveness(liveness(false));
    }

    private static LivenessRecord liveness(boolean ended) {
        return new LivenessRecord(Instant.now(), ProcessHandle.current().pid(), ended);
    }

    private void write(@Nullable LogLine first) throws IOException {
        EventFileWriter open = writer.orElseThrow();
        for (LogLine next = first; next != null; next = queue.poll()) {
            if (deduplicator.isNew(next.time(), next.level(), next.text())) {
                open.append(next.time(), next.level(), next.text());
            }
        }
        if (System.nanoTime() - periodStart > PERIOD.toNanos()) {
            endPeriod(open);
        }
    }

    private void endPeriod(EventFileWriter open) throws IOException {
        periodStart = System.nanoTime();
        deduplicator.lost(lost.getAndSet(0));
        for (EventDeduplicator.Summary summary : deduplicator.endPeriod(Instant.now())) {
            open.append(summary.time(), summary.level(), summary.text());
        }
    }

    /**
     * Logs the first failure. The file stays open, as its lock shows that the agent is alive, and even a full disk
     * accepts updates of the liveness record.
     */
    private void fail(Exception reason) {
        if (!failureLogged) {
            failureLogged = true;
            LOG.warn(
                    "Cannot write {}: {}; 'fastdp events' shows no new events until this is fixed",
                    path,
                    reason instanceof IOException io ? IoReason.of(io) : reason.toString());
        }
    }

    private void release() {
        try {
            if (writer.isPresent()) {
                writer.get().close();
            }
        } catch (IOException e) {
            LOG.debug("closing {}: {}", path, e.toString());
        }
        writer = Optional.empty();
    }

    private void end() {
        try {
            open();
            writer.orElseThrow().writeLiveness(liveness(true));
            write(queue.poll());
            endPeriod(writer.orElseThrow());
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot record the last events: {}", e.toString());
        }
        release();
    }

    /** Deletes the file after a failed start, unless it existed before. */
    public void deleteIfCreated() {
        try {
            if (createdFile) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            LOG.debug("Cannot delete {}: {}", path, IoReason.of(e));
        }
    }

    /** Records the queued events and the agent's clean shutdown. */
    @Override
    public void close() {
        log.setListener(Optional.empty());
        closing.countDown();
        // Wakes the thread; an interrupt would close its file.
        onLine(Instant.now(), LogLevel.INFO, "The agent is stopping");
        Uninterruptibles.joinUninterruptibly(thread, CLOSE_TIMEOUT);
    }
}
