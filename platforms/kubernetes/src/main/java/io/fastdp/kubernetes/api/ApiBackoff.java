package io.fastdp.kubernetes.api;

import com.google.common.collect.Comparators;
import io.fastdp.base.retry.Backoff;
import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Backoff for requests to the Kubernetes API server. It adds jitter, honours {@code Retry-After}, and chooses the
 * maximum delay by the kind of failure. Not thread-safe.
 */
public final class ApiBackoff {
    private static final Duration INITIAL_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_DELAY = Duration.ofSeconds(30);
    /**
     * The maximum delay while the server accepts no connections. Retries cost it nothing then, and all agents reconnect
     * within this time after it returns, so new pods wait no longer.
     */
    private static final Duration MAX_DELAY_UNREACHABLE = Duration.ofSeconds(4);
    /** The maximum delay when a permission is missing, which an operator has to grant. */
    private static final Duration MAX_DELAY_FORBIDDEN = Duration.ofMinutes(5);
    /** The maximum {@code Retry-After} that is honoured. */
    private static final Duration MAX_RETRY_AFTER = Duration.ofMinutes(2);

    private final DoubleSupplier random;
    private Duration next = INITIAL_DELAY;

    /** @param random supplies random numbers from 0 inclusive to 1 exclusive */
    public ApiBackoff(DoubleSupplier random) {
        this.random = random;
    }

    /**
     * The next delay after a failed request: exponential, at least the server's {@code Retry-After}, and with jitter.
     */
    public Duration after(ApiException failure) {
        Duration retryAfter = failure.retryAfter().orElse(Duration.ZERO);
        Duration maxDelay = failure.isForbidden() ? MAX_DELAY_FORBIDDEN : MAX_DELAY;
        return next(
                Comparators.min(retryAfter, MAX_RETRY_AFTER),
                failure.isConnectFailure() ? MAX_DELAY_UNREACHABLE : maxDelay);
    }

    /** The next delay after anything other than a failed request. */
    public Duration next() {
        return next(Duration.ZERO, MAX_DELAY);
    }

    private Duration next(Duration atLeast, Duration maxDelay) {
        Backoff backoff = new Backoff(INITIAL_DELAY, maxDelay);
        Duration time = backoff.cap(next);
        next = backoff.next(time);
        Duration delay = Comparators.max(time, atLeast);
        return delay.plusMillis((long) (delay.toMillis() * random.getAsDouble() / 2));
    }

    public void reset() {
        next = INITIAL_DELAY;
    }
}
