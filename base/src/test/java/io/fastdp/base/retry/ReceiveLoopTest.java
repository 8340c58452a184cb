package io.fastdp.base.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReceiveLoopTest {
    private static final ReceiveLoop.Step WORKS = () -> {};
    private static final ReceiveLoop.Step FAILS = () -> {
        throw new IOException("out of memory");
    };
    private static final ReceiveLoop.Step CLOSED = () -> {
        throw new ClosedChannelException();
    };

    private final List<String> logged = new ArrayList<>();
    private final List<Long> pauses = new ArrayList<>();

    private void run(ReceiveLoop.Step... steps) {
        Iterator<ReceiveLoop.Step> rest = List.of(steps).iterator();
        ReceiveLoop.run(
                ClosedChannelException.class,
                () -> rest.next().receive(),
                logged::add,
                delay -> pauses.add(delay.toMillis()));
        assertThat(rest).isExhausted();
    }

    @Test
    void closingTheSocketEndsTheLoopSilently() {
        run(WORKS, WORKS, CLOSED);

        assertThat(logged).isEmpty();
        assertThat(pauses).isEmpty();
    }

    @Test
    void aLastingErrorIsLoggedOnceAndRetriedWithBackoff() {
        run(FAILS, FAILS, FAILS, FAILS, FAILS, FAILS, CLOSED);

        assertThat(logged).containsExactly("out of memory");
        assertThat(pauses).containsExactly(100L, 200L, 400L, 800L, 1000L, 1000L);
    }

    @Test
    void aSuccessResetsTheBackoffAndTheLog() {
        run(FAILS, FAILS, WORKS, FAILS, CLOSED);

        assertThat(logged).hasSize(2);
        assertThat(pauses).containsExactly(100L, 200L, 100L);
    }

    @Test
    void anUnexpectedExceptionDoesNotEndTheLoop() {
        run(
                () -> {
                    throw new IllegalStateException("bug");
                },
                WORKS,
                CLOSED);

        assertThat(logged).containsExactly("java.lang.IllegalStateException: bug");
    }

    @Test
    void anInterruptEndsTheLoop() {
        try {
            run(Thread.currentThread()::interrupt);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
