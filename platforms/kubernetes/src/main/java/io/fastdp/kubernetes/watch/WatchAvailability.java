package io.fastdp.kubernetes.watch;

import io.fastdp.kubernetes.api.ApiException;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks outages of one Kubernetes watch, and reports their start and end to the listener and the log. Not thread-safe.
 */
final class WatchAvailability {
    private static final Logger LOG = LoggerFactory.getLogger(WatchAvailability.class);
    /** Consecutive failures before an outage is reported; single dropped connections are common. */
    private static final int FAILURE_THRESHOLD = 2;

    private final WatchedResource resource;
    private final KnownObjects known;
    private int failures;
    private boolean isDown;
    private boolean isForbidden;
    private Instant since = Instant.EPOCH;

    WatchAvailability(WatchedResource resource, KnownObjects known) {
        this.resource = resource;
        this.known = known;
    }

    /**
     * Records a failed request.
     *
     * @param lacksPermission whether the failure means that the role does not grant access to this resource
     * @return whether the previous request failed, too
     */
    boolean failed(ApiException failure, boolean lacksPermission) {
        failures++;
        if (failures == 1 && !isDown) {
            since = Instant.now();
        }
        boolean isLasting = failures >= FAILURE_THRESHOLD;
        if (isLasting && (!isDown || (lacksPermission && !isForbidden))) {
            isDown = true;
            isForbidden = lacksPermission;
            String why = failure.getMessage()
                    + (isForbidden ? "; the agent's role must grant " + resource.permission() : "");
            LOG.warn("{}; retrying, packet forwarding is not affected", why);
            known.notifyListener(isForbidden ? to -> to.forbidden(since, why) : to -> to.disconnected(since, why));
        }
        return isLasting;
    }

    /** Records a successful list request; the watch has not started yet. */
    void listSucceeded() {
        failures = 0;
    }

    /** Records that the watch has started, which ends an outage. */
    void watching() {
        failures = 0;
        if (isDown) {
            isDown = false;
            isForbidden = false;
            long lasted = Duration.between(since, Instant.now()).toSeconds();
            LOG.info("Watching {} again after an outage of {} s", resource.name(), lasted);
            known.notifyListener(WatchListener::reconnected);
        }
    }
}
