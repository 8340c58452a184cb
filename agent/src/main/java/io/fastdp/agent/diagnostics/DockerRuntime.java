package io.fastdp.agent.diagnostics;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.docker.ContainerInfo;
import io.fastdp.docker.DockerApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists and inspects containers through Docker's socket. Stateless. */
public record DockerRuntime(Path socket) implements ContainerRuntime {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Docker at this socket. There are no containers while the socket does not exist. */
    public static ContainerRuntime at(Optional<Path> socket) {
        return socket.isPresent() ? new DockerRuntime(socket.get()) : NONE;
    }

    @Override
    public List<Listed> running() throws IOException {
        return Files.exists(socket)
                ? new DockerApi(socket, TIMEOUT)
                        .runningContainers().stream().map(DockerRuntime::listed).toList()
                : List.of();
    }

    @Override
    public Optional<Inspected> inspect(String text) throws IOException {
        if (!Files.exists(socket)) {
            return Optional.empty();
        }
        return new DockerApi(socket, TIMEOUT)
                .container(text)
                .map(found -> new Inspected(found.id(), found.name(), found.pid()));
    }

    @Override
    public Optional<String> nameOfEndpoint(String port) throws IOException {
        if (!Files.exists(socket)) {
            return Optional.empty();
        }
        return new DockerApi(socket, TIMEOUT)
                .ourEndpoints().stream()
                        .filter(each -> portsOf(each.id()).anyMatch(port::equals))
                        .map(DockerApi.NamedEndpoint::name)
                        .findFirst();
    }

    private static Stream<String> portsOf(String endpoint) {
        return endpoint.length() < DockerContainers.SHORT_ID
                ? Stream.empty()
                : DeviceNames.ofEndpoint(endpoint).stream();
    }

    private static Listed listed(ContainerInfo.Summary container) {
        String id = container.id();
        // Names with a further slash are those of links from other containers.
        String name = container.names().stream()
                .filter(each -> each.lastIndexOf('/') == 0)
                .findFirst()
                .map(each -> each.substring(1))
                .orElse(id);
        Set<String> ports = container.networkSettings().endpoints().stream()
                .map(ContainerInfo.Endpoint::id)
                .flatMap(DockerRuntime::portsOf)
                .collect(Collectors.toUnmodifiableSet());
        String mode = container.hostConfig().networkMode();
        return new Listed(
                id,
                name,
                ports,
                mode.startsWith("container:") ? mode.substring("container:".length()) : id,
                container.state().equals("paused"));
    }
}
