package io.fastdp.agent.kubernetes;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A marker file beside the agent's saved state. It records that this peer has joined the cluster's list of peers, which
 * is stored in the Kubernetes ConfigMap {@code weave-net}. If the peer is later missing from that list, other peers
 * have reclaimed its addresses, and its saved state is invalid. Stateless.
 *
 * @param dbPrefix the prefix of the agent's state files
 */
public record MembershipMarker(String dbPrefix) {
    private Path file() {
        return AgentFile.PEER_RECLAIM.path(dbPrefix);
    }

    /** Whether the marker exists. */
    public boolean exists() {
        return Files.exists(file());
    }

    void create() throws IOException {
        if (!exists()) {
            AtomicFile.write(file(), "ok\n");
        }
    }

    /** Deletes the marker. */
    public void delete() throws IOException {
        Files.deleteIfExists(file());
    }
}
