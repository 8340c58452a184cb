package io.fastdp.diagnostics.doctor.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Exchanger;
import org.junit.jupiter.api.Test;

/** Reads the states of real threads and processes from {@code /proc}. */
class AgentProcessKernelTest {
    private static final Path SELF = Path.of("/proc/self");

    @Test
    void blockedThreadIsDistinguishedFromABusyOne() throws InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        Exchanger<String> turns = new Exchanger<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        turns.exchange("");
                        turns.exchange("");
                        end.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "fastdp-http");
        thread.start();

        AgentProcess before = awaitAsleep(thread);
        AgentProcess still = AgentProcess.read(SELF).orElseThrow();
        turns.exchange("");
        AgentProcess after = awaitAsleep(thread);
        end.countDown();
        turns.exchange("");
        thread.join();

        assertThat(still.isStuckSince(before)).isTrue();
        assertThat(after.isStuckSince(before)).isFalse();
        assertThat(after.ranSince(before)).isPositive();
        assertThat(after.stopped()).isFalse();
    }

    /** Reads the kernel's view of the thread, which lags behind Java's. */
    private static AgentProcess awaitAsleep(Thread thread) {
        while (true) {
            AgentProcess process = AgentProcess.read(SELF).orElseThrow();
            boolean sleeps = process.tasks().values().stream()
                    .filter(task -> task.name().equals("fastdp-http"))
                    .anyMatch(task -> !task.waits());
            if (sleeps && thread.getState() == Thread.State.WAITING) {
                return AgentProcess.read(SELF).orElseThrow();
            }
            Thread.onSpinWait();
        }
    }

    @Test
    void stoppedProcessIsSeen() throws IOException, InterruptedException {
        Process child = new ProcessBuilder("sh", "-c", "kill -STOP $$").start();
        try {
            Path folder = Path.of("/proc", String.valueOf(child.pid()));
            while (child.isAlive()
                    && !AgentProcess.read(folder).map(AgentProcess::stopped).orElse(false)) {
                Thread.onSpinWait();
            }

            assertThat(child.isAlive()).isTrue();
        } finally {
            child.destroyForcibly().waitFor();
        }
        assertThat(AgentProcess.read(Path.of("/proc", String.valueOf(child.pid()))))
                .isEmpty();
    }
}
