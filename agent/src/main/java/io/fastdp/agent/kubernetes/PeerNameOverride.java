package io.fastdp.agent.kubernetes;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A file that stores a random peer name for a Kubernetes node with a cloned machine id. The peer name, a node's
 * identity in the mesh, is normally derived from the machine id, so a clone would get the name of another node. The
 * file also holds the Kubernetes node name and is ignored on any other node, because the disk may be cloned again.
 * Stateless.
 *
 * @param dbPrefix the prefix of the agent's state files
 */
public record PeerNameOverride(String dbPrefix) {
    private Path file() {
        return AgentFile.PEER_NAME.path(dbPrefix);
    }

    /** The saved name of this node. */
    public Optional<String> read(String node) throws IOException {
        List<String> lines = Files.exists(file()) ? Files.readAllLines(file()) : List.of();
        return lines.size() == 2 && lines.get(1).equals(node) ? Optional.of(lines.get(0)) : Optional.empty();
    }

    /** Saves the name of a node. */
    public void save(String peer, String node) throws IOException {
        AtomicFile.write(file(), peer + "\n" + node + "\n");
    }
}
