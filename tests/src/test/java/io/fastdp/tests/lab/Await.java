package io.fastdp.tests.lab;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for a condition with a timeout. */
public final class Await {

    /** Under emulation, frequent polling would starve the process that is awaited. */
    private static final Duration LEAST_INTERVAL = Duration.ofMillis(Environment.isEmulated() ? 1000 : 50);

    private static final Duration MOST_INTERVAL = Duration.ofSeconds(2);

    /** The factor by which timeouts are extended under emulation. */
    public static final int SLOWNESS = Environment.isEmulated() ? 5 : 1;

    private Await() {}

    /** Polls until the condition holds and returns the elapsed time. On timeout it fails with {@code state}. */
    public static Duration until(String what, Duration limit, Supplier<String> state, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (true) {
            long asked = System.nanoTime();
            boolean holds = condition.getAsBoolean();
            Duration taken = Duration.ofNanos(System.nanoTime() - start);
            if (holds) {
                return taken;
            }
            Duration left = limit.multipliedBy(SLOWNESS).minus(taken);
            if (left.isNegative()) {
                throw new AssertionError("no " + what + " within " + limit + "; instead: " + state.get());
            }
            Duration cost = Duration.ofNanos(System.nanoTime() - asked);
            pause(Environment.sharesProcessors() ? backoff(cost, taken, left) : LEAST_INTERVAL);
        }
    }

    /** A long wait checks an expensive condition less often, which leaves the processor to the agents and to other labs. */
    private static Duration backoff(Duration cost, Duration taken, Duration left) {
        return Comparators.max(
                LEAST_INTERVAL,
                Collections.min(List.of(cost.multipliedBy(9), taken.dividedBy(5), left, MOST_INTERVAL)));
    }

    public static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
