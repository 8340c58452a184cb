package io.fastdp.docker;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts containers with a restart policy whose start failed because of the network; Docker never retries a failed
 * start. This covers containers that started while the plugin was unavailable, and sidecars that Docker tried to start
 * before the container whose namespace they share. Stateless; blocks.
 */
record FailedStartRetrier(DockerApi docker) {
    private static final String SHARED = "container:";
    private static final String DRIVER = "(" + String.join("|", DockerIntegration.DRIVERS) + ")";

    /** Matches the error that Docker stores if the plugin or the agent was unavailable. */
    private static final Pattern PLUGIN_UNAVAILABLE = Pattern.compile(
            NetworkPlugin.NOT_READY + "|plugin \"?" + DRIVER + "\\b|plugins(/|%2F)" + DRIVER + "\\.sock");

    /**
     * Matches the error that Docker stores if the container that owns a shared namespace is not running. The wording
     * differs by Docker version and by namespace.
     */
    private static final Pattern OWNER_WAS_DOWN = Pattern.compile("non.running container|is restarting|is not running");

    private static final Logger LOG = LoggerFactory.getLogger(FailedStartRetrier.class);

    /** Starts the containers one at a time, so that threads remain free for the resulting plugin calls. */
    void retry() throws IOException {
        List<ContainerInfo> sidecars = new ArrayList<>();
        for (ContainerInfo.Summary listed : docker.allContainers()) {
            if (!listed.state().equals("running")) {
                Optional<ContainerInfo> stopped = docker.container(listed.id());
                stopped.filter(it -> it.awaitsRestartAfter(PLUGIN_UNAVAILABLE)).ifPresent(this::start);
                stopped.filter(it -> it.awaitsRestartAfter(OWNER_WAS_DOWN)).ifPresent(sidecars::add);
            }
        }
        // A sidecar may have sidecars of its own.
        for (Optional<ContainerInfo> next = firstReady(sidecars); next.isPresent(); next = firstReady(sidecars)) {
            sidecars.remove(next.get());
            start(next.get());
        }
    }

    private Optional<ContainerInfo> firstReady(List<ContainerInfo> sidecars) throws IOException {
        for (ContainerInfo sidecar : sidecars) {
            if (hasRunningOwnerOnOurNetwork(sidecar, new HashSet<>())) {
                return Optional.of(sidecar);
            }
        }
        return Optional.empty();
    }

    /**
     * Whether all owners of the sidecar's namespaces are running, and one of them is on a network of the plugin,
     * directly or through its own owners.
     */
    private boolean hasRunningOwnerOnOurNetwork(ContainerInfo sidecar, Set<String> visited) throws IOException {
        boolean isOurs = false;
        for (String reference : owners(sidecar)) {
            Optional<ContainerInfo> owner = docker.container(reference).filter(found -> found.pid() != 0);
            if (owner.isEmpty()) {
                return false;
            }
            isOurs |= isOnOurNetwork(owner.get())
                    || (visited.add(owner.get().id()) && hasRunningOwnerOnOurNetwork(owner.get(), visited));
        }
        return isOurs;
    }

    private static List<String> owners(ContainerInfo container) {
        ContainerInfo.HostConfig config = container.hostConfig();
        return Stream.of(config.networkMode(), config.ipcMode(), config.pidMode())
                .filter(mode -> mode.startsWith(SHARED))
                .map(mode -> mode.substring(SHARED.length()))
                .toList();
    }

    private boolean isOnOurNetwork(ContainerInfo container) throws IOException {
        for (ContainerInfo.Endpoint endpoint : container.networkSettings().endpoints()) {
            if (docker.isOurNetwork(endpoint.networkId())) {
                return true;
            }
        }
        return false;
    }

    private void start(ContainerInfo container) {
        LOG.info("Starting container {}, which Docker could not start without its network", container.name());
        try {
            docker.start(container.id());
        } catch (IOException e) {
            LOG.info("Container {} did not start: {}", container.name(), e.getMessage());
        }
    }
}
