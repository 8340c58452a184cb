package io.fastdp.base.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SupervisedLoopTest {
    private final OpenProblems problems = new OpenProblems();
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final BlockingQueue<List<Problem>> rounds = new LinkedBlockingQueue<>();
    private final SupervisedLoop loop =
            new SupervisedLoop("test", "Nothing works", problems, () -> Duration.ofNanos(nanos.get()));

    private void startAndFailOnce(Exception failure) {
        SupervisedLoop.Task task = () -> {
            if (errors.isEmpty()) {
                throw failure;
            }
            while (loop.nextRound()) {
                rounds.add(problems.all());
                loop.awaitChange(Duration.ofDays(1));
            }
        };
        loop.start(task, errors::add, () -> Duration.ZERO);
    }

    @AfterEach
    void stop() {
        assertThat(loop.stopAndJoin(Duration.ofSeconds(30))).isTrue();
    }

    @Test
    void unexpectedFailureIsAProblemUntilTheTaskHasRunForTenSeconds() throws InterruptedException {
        startAndFailOnce(new IllegalStateException("bug"));

        assertThat(rounds.take())
                .extracting(Problem::text)
                .containsExactly("Nothing works; retrying: java.lang.IllegalStateException: bug");
        nanos.set(Duration.ofSeconds(10).toNanos());
        loop.wake();
        assertThat(rounds.take()).isEmpty();
    }

    @Test
    void refusalIsCountedAndLeftToTheOwnerToExplain() throws InterruptedException {
        startAndFailOnce(new IOException("no module"));

        assertThat(rounds.take()).isEmpty();
        assertThat(errors).containsExactly("no module");
        assertThat(problems.failuresByTask()).isEqualTo(Map.of("test", 1L));
    }
}
