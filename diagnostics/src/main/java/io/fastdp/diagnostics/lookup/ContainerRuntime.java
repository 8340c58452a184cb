package io.fastdp.diagnostics.lookup;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A client that lists and inspects the containers of this host's container runtime, which is Docker. Both methods
 * block.
 */
public interface ContainerRuntime {
    /**
     * A running container.
     *
     * @param ports the names that the host ends of its veth pairs have if fastdp created them
     * @param networkOf the id of the container whose network namespace it shares; otherwise its own id
     */
    record Listed(String id, String name, Set<String> ports, String networkOf, boolean isPaused) {}

    /**
     * A container in any state.
     *
     * @param process its process id; 0 if it is not running
     */
    record Inspected(String id, String name, int process) {}

    List<Listed> running() throws IOException;

    /** Finds a container by its id, its name, or a prefix of its id. */
    Optional<Inspected> inspect(String text) throws IOException;

    /** Names the container behind a bridge port of the network plugin, even if that container is not running. */
    default Optional<String> nameOfEndpoint(String port) throws IOException {
        return Optional.empty();
    }

    /** A host without a container runtime. */
    ContainerRuntime NONE = new ContainerRuntime() {
        @Override
        public List<Listed> running() {
            return List.of();
        }

        @Override
        public Optional<Inspected> inspect(String text) {
            return Optional.empty();
        }
    };
}
