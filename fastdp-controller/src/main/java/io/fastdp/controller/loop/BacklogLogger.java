package io.fastdp.controller.loop;

import io.fastdp.controller.kernel.KernelScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically logs how many events wait for the agent's main loop, unless nothing has changed. It logs at debug level;
 * such lines are recorded for {@code fastdp events} even if they are not printed.
 */
public final class BacklogLogger implements KernelScheduler.KernelWork {
    public static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(BacklogLogger.class);

    private final EventQueue queue;
    private final Supplier<Optional<String>> hang;
    private String logged = "";

    public BacklogLogger(EventQueue queue, Supplier<Optional<String>> hang) {
        this.queue = queue;
        this.hang = hang;
    }

    @Override
    public void run() {
        String now = queue.length() + " events are queued for the agent loop, " + queue.droppedFrames()
                + " missed frames were dropped so far"
                + hang.get().map(why -> "; " + why).orElse("");
        if (!now.equals(logged)) {
            LOG.debug("{}", now);
            logged = now;
        }
    }
}
