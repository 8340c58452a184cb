package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A thread that stays on one CPU, because migrations between CPUs would be most of a measurement's noise. */
final class PinnedThread implements AutoCloseable {

    private final ExecutorService executor = Executors.newSingleThreadExecutor();

    PinnedThread(int cpu) throws IOException {
        Path id =
                call(() -> Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName());
        Lab.shell("taskset -p -c " + cpu + " " + id).orFail();
    }

    <T> Future<T> start(Callable<T> work) {
        return executor.submit(work);
    }

    <T> T call(Callable<T> work) throws IOException {
        return await(start(work));
    }

    static <T> T await(Future<T> result) throws IOException {
        try {
            return result.get(Lab.COMMAND_LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the measurement did not finish", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the measurement was interrupted", e);
        }
    }

    /** Interrupts the thread, which closes a channel on which it blocks. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
