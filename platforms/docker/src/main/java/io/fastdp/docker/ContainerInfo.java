package io.fastdp.docker;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.base.text.DomainNames;
import io.fastdp.controller.attach.RequestedAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of {@code docker inspect} for a container. Immutable.
 *
 * @param image the id of its image; empty for a container that Podman runs from a directory
 */
public record ContainerInfo(
        String id,
        String name,
        String image,
        State state,
        Config config,
        HostConfig hostConfig,
        NetworkSettings networkSettings)
        implements Capitalized {
    private static final String VARIABLE = "WEAVE_CIDR=";

    /**
     * The shorter form in which Docker lists containers.
     *
     * @param names each starts with a slash
     */
    public record Summary(
            String id, List<String> names, String state, HostConfig hostConfig, NetworkSettings networkSettings)
            implements Capitalized {}

    /** The error says why the last start failed. */
    record State(int pid, String error) implements Capitalized {}

    record Config(String hostname, String domainname, List<String> env) implements Capitalized {}

    /** The result of {@code docker inspect} for an image. */
    record Image(Config config) implements Capitalized {}

    /** A mode of {@code container:ID} shares that container's namespace. */
    public record HostConfig(String networkMode, String ipcMode, String pidMode, RestartPolicy restartPolicy)
            implements Capitalized {}

    record RestartPolicy(String name) implements Capitalized {}

    /** The container's endpoint on each network, by the network's name. An endpoint may be {@code null} in JSON. */
    public record NetworkSettings(Map<String, Optional<Endpoint>> networks) implements Capitalized {
        public List<Endpoint> endpoints() {
            return networks.values().stream().flatMap(Optional::stream).toList();
        }
    }

    /** The container's interface on one network. */
    public record Endpoint(
            @JsonProperty("EndpointID") String id,
            @JsonProperty("NetworkID") String networkId,
            @JsonProperty("IPAddress") String address,
            List<String> aliases)
            implements Capitalized {}

    public ContainerInfo {
        name = name.replaceFirst("^/", "");
    }

    /** Returns the process id, or 0 if the container is not running. */
    public int pid() {
        return Math.max(0, state.pid());
    }

    /** Whether the container has a restart policy, but failed to start with such an error. */
    boolean awaitsRestartAfter(Pattern error) {
        return pid() == 0
                && !List.of("", "no").contains(hostConfig.restartPolicy().name())
                && error.matcher(state.error()).find();
    }

    /** Returns the container's name, host name and aliases at an endpoint, as far as they are valid DNS names. */
    Set<String> names(List<String> aliases, String domain) {
        String host = config.hostname();
        String fqdn = host + "." + config.domainname();
        Stream<String> own = Stream.of(name(), DomainNames.isIn(fqdn, domain) ? fqdn : host);
        return Stream.concat(own, aliases.stream())
                .map(name -> DomainNames.qualified(name, domain))
                .filter(DomainNames::isValid)
                .collect(Collectors.toSet());
    }

    private Optional<String> variable() {
        return config.env().stream().filter(each -> each.startsWith(VARIABLE)).reduce((first, last) -> last);
    }

    /**
     * Whether the image sets {@code WEAVE_CIDR} as the container has it. A runtime merges the image's variables with the
     * operator's, and does not record where each has come from.
     */
    boolean inheritsVariableFrom(Image source) {
        // Podman removes white space before a variable's name.
        return source.config().env().stream()
                .map(String::stripLeading)
                .anyMatch(each -> variable().equals(Optional.of(each)));
    }

    /**
     * Returns the addresses that the container requests through {@code WEAVE_CIDR}, if any.
     *
     * @throws IllegalArgumentException if the value or the network mode is unsuitable, with a message for the operator
     */
    List<RequestedAddress> requestedAddresses() {
        Optional<String> value =
                variable().map(each -> each.substring(VARIABLE.length()).strip());
        if (value.isEmpty() || value.get().equals("none")) {
            return List.of();
        }
        String mode = hostConfig.networkMode();
        if (!List.of("", "none", "default", "bridge").contains(mode)) {
            String advice = mode.startsWith("container:")
                    ? ", as in a Podman pod; remove WEAVE_CIDR, and run 'fastdp attach " + name
                            + "' whenever the pod has started"
                    : "";
            throw new IllegalArgumentException(
                    "Leaving container alone because the container has '--net=" + mode + "'" + advice);
        }
        return value.get().isEmpty()
                ? List.of(RequestedAddress.ANY)
                : Stream.of(value.get().split("\\s+"))
                        .map(RequestedAddress::parse)
                        .toList();
    }
}
