package io.fastdp.policy.enforcement;

import io.fastdp.base.retry.RetryTimer;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the agent's metrics on a second port, 6781, where existing monitoring expects the metrics of Weave Net's
 * policy controller (weave-npc). That controller exits if the port is taken, so the agent leaves the port free for it.
 * If any other program had the port first, the agent does not try again, because it would grab the port while that
 * program restarts. Confined to one thread.
 */
final class NpcMetricsPort implements Closeable {
    static final int PORT = 6781;

    /**
     * How long the port is left free for a controller in this node's pod to start. If the cluster has no policies, pods
     * are not watched, so the controller cannot be detected.
     */
    private static final Duration STARTUP_GRACE = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(NpcMetricsPort.class);

    private final PolicyHost.Metrics host;
    private final Supplier<Duration> clock;
    private final Duration startTime;
    private Optional<Closeable> served = Optional.empty();
    private final RetryTimer retry = new RetryTimer(Duration.ofSeconds(30), Duration.ofMinutes(5));
    private String lastError = "";
    private boolean wasTaken;

    NpcMetricsPort(PolicyHost.Metrics host, Supplier<Duration> clock) {
        this.host = host;
        this.clock = clock;
        this.startTime = clock.get();
    }

    /**
     * Opens or closes the port.
     *
     * @param isEnforcing whether this agent enforces policies
     * @param isIdle whether the cluster has no policies
     * @param hadController whether Weave Net's policy controller has run on this node
     */
    void reconcile(boolean isEnforcing, boolean isIdle, boolean hadController) {
        if (!isEnforcing && !isIdle) {
            close();
            lastError = "";
            retry.succeeded();
            return;
        }
        Duration now = clock.get();
        if (served.isPresent()
                || (wasTaken && !hadController)
                || (!isEnforcing && now.minus(startTime).compareTo(STARTUP_GRACE) < 0)
                || (!lastError.isEmpty() && (!isEnforcing || !retry.isDue(now)))) {
            return;
        }
        retry.attempted(now);
        try {
            served = Optional.of(host.serveMetrics(PORT));
            lastError = "";
        } catch (IOException e) {
            wasTaken = true;
            String why = String.valueOf(e.getMessage());
            if (!lastError.equals(why)) {
                lastError = why;
                LOG.info("Cannot also serve metrics on port {}: {}", PORT, why);
            }
        }
    }

    @Override
    public void close() {
        try {
            if (served.isPresent()) {
                served.get().close();
            }
        } catch (IOException e) {
            LOG.debug("Cannot close port {}; it is freed when the agent exits: {}", PORT, e.toString());
        }
        served = Optional.empty();
    }
}
