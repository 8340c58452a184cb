package io.fastdp.tests.lab;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Polls for a condition with a timeout. */
public final class Await {

    /** Under emulation, frequent polling would starve the process that is awaited. */
    private static final long POLL_MILLIS = Environment.isEmulated() ? 1000 : 50;

    /** The factor by which timeouts are extended under emulation. */
    public static final int SLOWNESS = Environment.isEmulated() ? 5 : 1;

    private Await() {}

    /** Polls until the condition holds and returns the elapsed time. On timeout it fails with {@code state}. */
    public static Duration until(String what, Duration limit, Supplier<String> state, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (true) {
            boolean holds = condition.getAsBoolean();
            Duration taken = Duration.ofNanos(System.nanoTime() - start);
            if (holds) {
                return taken;
            }
            if (taken.compareTo(limit.multipliedBy(SLOWNESS)) > 0) {
                throw new AssertionError("no " + what + " within " + limit + "; instead: " + state.get());
            }
            pause(Duration.ofMillis(POLL_MILLIS));
        }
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
