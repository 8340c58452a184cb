package io.fastdp.tests.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import java.io.BufferedReader;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ChildProcessesTest {
    private final ChildProcesses children = new ChildProcesses();

    @Test
    void terminationReachesTheChildrenOfAScript() throws Exception {
        Process script = children.start(new ProcessBuilder("sh", "-c", "sleep 100 & echo $!; wait"));
        try (BufferedReader output = script.inputReader()) {
            ProcessHandle child =
                    ProcessHandle.of(Long.parseLong(output.readLine())).orElseThrow();

            children.terminate();

            assertThat(script.waitFor()).isEqualTo(143);
            // A zombie has no command.
            Await.until(
                    "end of the child",
                    Duration.ofSeconds(30),
                    child::toString,
                    () -> child.info().command().isEmpty());
        }
    }

    @Test
    void noProcessStartsAfterTheTermination() {
        children.terminate();
        FutureTask<Process> start = new FutureTask<>(() -> children.start(new ProcessBuilder("true")));
        Thread starter = new Thread(start);

        starter.start();
        Await.until(
                "blocked or finished start",
                Duration.ofSeconds(30),
                starter::toString,
                () -> start.isDone() || starter.getState() == Thread.State.WAITING);

        assertThat(start.isDone()).isFalse();
        starter.interrupt();
    }
}
