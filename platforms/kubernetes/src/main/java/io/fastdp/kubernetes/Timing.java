package io.fastdp.kubernetes;

import java.time.Duration;
import java.time.InstantSource;

/** The clock, sleep and random source of the Kubernetes integration, which tests replace with virtual time. */
public interface Timing extends InstantSource {
    /** Monotonic time, from an arbitrary origin. */
    Duration now();

    /** Sleeps for this time. */
    void sleep(Duration time) throws InterruptedException;

    /** A random number from 0 inclusive to 1 exclusive. */
    double random();
}
