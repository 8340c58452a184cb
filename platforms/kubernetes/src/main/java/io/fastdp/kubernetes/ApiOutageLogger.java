package io.fastdp.kubernetes;

import io.fastdp.kubernetes.api.ApiException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs an outage of the Kubernetes API server once when it begins and once when it ends. Not thread-safe. */
final class ApiOutageLogger {
    private static final Logger LOG = LoggerFactory.getLogger(ApiOutageLogger.class);
    /** Consecutive failures before the first warning; single failures are common. */
    private static final int FAILURE_THRESHOLD = 2;

    private final Timing timing;
    private Duration since = Duration.ZERO;
    private int failures;

    ApiOutageLogger(Timing timing) {
        this.timing = timing;
    }

    void failed(ApiException failure) {
        if (failures == 0) {
            since = timing.now();
        }
        failures++;
        if (failures == FAILURE_THRESHOLD) {
            LOG.warn("{}; retrying, packet forwarding is not affected", failure.getMessage());
        } else {
            LOG.debug("{}", failure.getMessage());
        }
    }

    void succeeded() {
        if (failures >= FAILURE_THRESHOLD) {
            Duration lasted = timing.now().minus(since);
            LOG.info("The API server is available again after {} s", lasted.toSeconds());
        }
        failures = 0;
    }
}
