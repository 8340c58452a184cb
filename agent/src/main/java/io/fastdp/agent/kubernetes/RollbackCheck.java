package io.fastdp.agent.kubernetes;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.AtomicFile;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.kubernetes.Timing;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects, when the agent exits, whether its DaemonSet is being rolled back to Weave Net. This matters because Weave
 * Net's network policy controller is unaware of the nftables tables that the agent has installed. Methods block.
 *
 * <p>The check reads the DaemonSet and looks for Weave Net's policy controller among the containers of its pod
 * template. However, applying Weave Net's manifest revokes the permission to read the DaemonSet. The loss of that
 * permission therefore also counts as a rollback, provided that the ConfigMap with the list of peers is still readable.
 * If it is not, the whole manifest may have been deleted instead.
 *
 * <p>The agent may restart between losing the permission and running the check, so a marker file records that the
 * permission once existed. The check deletes the marker when it infers a rollback from it, so a wrong inference is not
 * repeated.
 *
 * @param dbPrefix the prefix of the agent's state files
 */
record RollbackCheck(ApiServerClient api, String dbPrefix) {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(RollbackCheck.class);

    private Path marker() {
        return AgentFile.DAEMONSET_READ.path(dbPrefix);
    }

    /** Records that the DaemonSet can be read, as soon as the API server answers. */
    void recordPermission(Timing timing) throws InterruptedException {
        while (true) {
            try {
                api.nextContainers();
                AtomicFile.write(marker(), "ok\n");
                return;
            } catch (ApiException e) {
                if (e.isForbidden() && lacksOnlyDaemonSetPermission()) {
                    return;
                }
            } catch (IOException e) {
                LOG.warn("Cannot write {}: {}", marker(), e.toString());
                return;
            }
            timing.sleep(RETRY_DELAY);
        }
    }

    /** Whether Weave Net is started next; false if that cannot be determined. */
    boolean isWeaveNetNext() {
        try {
            return api.nextContainers().contains(ExternalPolicyMode.CONTROLLER);
        } catch (ApiException e) {
            LOG.debug("Cannot read the DaemonSet to detect a rollback: {}", e.getMessage());
            return e.isForbidden() && lostOnlyDaemonSetPermission();
        }
    }

    /**
     * Confirms a refusal by asking again after another request has succeeded. Every request is forbidden while the server
     * has not read its roles yet, and after the whole manifest was deleted.
     */
    private boolean lacksOnlyDaemonSetPermission() {
        boolean readsPeerList = false;
        try {
            api.peerList();
            readsPeerList = true;
            api.nextContainers();
            return false;
        } catch (ApiException e) {
            return readsPeerList && e.isForbidden();
        }
    }

    private boolean lostOnlyDaemonSetPermission() {
        try {
            return Files.exists(marker()) && lacksOnlyDaemonSetPermission() && Files.deleteIfExists(marker());
        } catch (IOException e) {
            LOG.debug("Cannot detect a rollback: {}", e.getMessage());
            return false;
        }
    }
}
