package io.fastdp.controller.addressing;

import io.fastdp.controller.kernel.KernelScheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts the agent after an internal fault of the address allocator, which is then rebuilt from its consistent saved
 * state.
 *
 * @param isBroken whether the allocator has failed
 */
public record AllocatorWatchdog(BooleanSupplier isBroken, Runnable restart) {
    /** Also the minimum time between restarts, since the fault may recur at once. */
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(AllocatorWatchdog.class);

    /** Checks periodically, first after one interval. */
    public void watch(KernelScheduler scheduler) {
        scheduler.later(INTERVAL, "allocator", () -> scheduler.every(INTERVAL, "allocator", this::check));
    }

    void check() {
        if (isBroken.getAsBoolean()) {
            LOG.warn("Restarting the agent, because its address allocator has failed");
            restart.run();
        }
    }
}
