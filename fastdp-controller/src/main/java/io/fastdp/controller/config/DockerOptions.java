package io.fastdp.controller.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * What the agent does for Docker. Immutable.
 *
 * @param api Docker's socket, {@code --docker-api}
 * @param plugin whether the calls of Docker's network plugin are answered, {@code --plugin}
 * @param multicast whether containers get a route to all groups, off by {@code --no-multicast-route}
 */
public record DockerOptions(Path api, boolean plugin, boolean multicast) {
    /** The socket of an address such as {@code unix:///var/run/docker.sock}; empty for other kinds. */
    public static Optional<Path> socket(String address) {
        String path = address.replaceFirst("^unix://", "");
        return path.startsWith("/") && path.indexOf('\0') < 0 ? Optional.of(Path.of(path)) : Optional.empty();
    }
}
