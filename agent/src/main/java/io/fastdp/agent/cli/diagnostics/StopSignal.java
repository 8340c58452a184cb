package io.fastdp.agent.cli.diagnostics;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Lets a command finish its output after Ctrl-C or SIGTERM. The process exits when this is closed, or after the grace period. */
final class StopSignal implements AutoCloseable {
    private final CountDownLatch finished = new CountDownLatch(1);
    private final Thread hook;
    private volatile boolean isReceived;

    StopSignal(Duration grace) {
        hook = new Thread(() -> {
            isReceived = true;
            boolean unusedInTime = Uninterruptibles.awaitUninterruptibly(finished, grace);
        });
        Runtime.getRuntime().addShutdownHook(hook);
    }

    boolean isReceived() {
        return isReceived;
    }

    @Override
    public void close() {
        finished.countDown();
        Threads.removeShutdownHook(hook);
    }
}
