package io.fastdp.base.file;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.retry.Backoff;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeferredWriterTest {
    private static final byte[] OLD = {1};
    private static final byte[] NEW = {2};

    private final OpenProblems problems = new OpenProblems();

    @TempDir
    private Path folder = Path.of("");

    private StateFile file() {
        return new StateFile(folder.resolve("state"));
    }

    /** Returns a writer whose write is not due before the test ends, and begins with the given delay. */
    private DeferredWriter writerWithPendingChange(Runnable delay) {
        DeferredWriter writer = new DeferredWriter(file(), "writer", problems, "the change is lost", () -> {
            delay.run();
            return new byte[][] {NEW};
        });
        writer.saveWithin(Duration.ofHours(1));
        return writer;
    }

    @Test
    void shutdownWaitsForASlowWrite() {
        DeferredWriter writer =
                writerWithPendingChange(() -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(1500)));

        writer.close(Duration.ofMinutes(1));

        assertThat(file().read()).hasValue(NEW);
    }

    @Test
    void aChangeWaitsForThePendingRetry() throws Exception {
        ScheduledExecutorService thread = DeferredWriter.thread("writer");
        AtomicInteger attempts = new AtomicInteger();
        Backoff anHour = new Backoff(Duration.ofHours(1), Duration.ofHours(1));
        DeferredWriter writer = new DeferredWriter(thread, anHour, () -> attempts.incrementAndGet() > 1);

        for (int change = 0; change < 3; change++) {
            writer.saveWithin(Duration.ZERO);
            thread.submit(() -> {}).get();
        }
        int beforeShutdown = attempts.get();
        writer.close(Duration.ofMinutes(1));

        assertThat(beforeShutdown).isEqualTo(1);
        assertThat(attempts).hasValue(2);
    }

    @Test
    @Tag("slow")
    void shutdownInterruptsAWriteThatHangsAndKeepsTheOldContent() throws IOException {
        file().write(OLD);
        CompletableFuture<Thread> writing = new CompletableFuture<>();
        DeferredWriter writer = writerWithPendingChange(() -> {
            writing.complete(Thread.currentThread());
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        });

        Stopwatch closing = Stopwatch.createStarted();
        writer.close();
        Duration waited = closing.elapsed();
        Uninterruptibles.joinUninterruptibly(writing.join(), Duration.ofMinutes(1));

        assertThat(waited).as("the time that a sync on a busy node gets").isGreaterThan(Duration.ofSeconds(2));
        assertThat(file().read()).hasValue(OLD);
        assertThat(problems.all())
                .extracting(Problem::text)
                .containsExactly(
                        "Cannot write " + file().path() + ": the operation was interrupted; the change is lost");
    }
}
