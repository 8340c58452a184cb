package io.fastdp.diagnostics.lookup;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.attach.PodRef;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A container's network interface on this node, with the data that identifies the container. Immutable.
 *
 * @param identifier the key under which the agent allocated the interface's addresses, such as a container id; blank if
 *     unknown
 * @param pod the pod, as the container runtime named it
 * @param port the name of the host end of its veth pair; blank if only its addresses exist
 */
public record LocalInterface(String identifier, Optional<PodRef> pod, String port, Set<InetAddress> addresses) {
    private static final Pattern CONTAINER_ID = Pattern.compile("(?:docker-env:)?([0-9a-f]{64})(?::.+)?");
    private static final Pattern WITH_UUID = Pattern.compile("[0-9a-f]{8}-[0-9a-f-]{27}(:.+)?");

    public static LocalInterface of(ContainerDevice device) {
        return new LocalInterface(device.identifier(), device.pod(), device.port(), device.addresses());
    }

    public static LocalInterface of(Attachment container) {
        return new LocalInterface(
                container.identifier().orElse(""), container.pod(), container.hostLink(), container.addresses());
    }

    /** The best name without Docker: the identifier or its short container id. It is empty if only Docker has one. */
    public Optional<String> ownName() {
        return isAnonymous()
                ? containerId().map(id -> id.substring(0, DockerContainers.SHORT_ID))
                : Optional.of(ContainerDirectory.withoutNamespacePrefix(identifier));
    }

    /** The id that Docker or a container runtime gave the container, if the identifier contains it. */
    Optional<String> containerId() {
        Matcher found = CONTAINER_ID.matcher(identifier);
        return found.matches() ? Optional.of(found.group(1)) : Optional.empty();
    }

    /** Nomad names an allocation by the first digits of its UUID. */
    boolean hasIdPrefix(String digits) {
        return containerId()
                .map(id -> id.startsWith(digits))
                .orElseGet(() -> identifier.startsWith(digits)
                        && WITH_UUID.matcher(identifier).matches());
    }

    /** Whether the identifier was generated, and so means nothing to a user. */
    boolean isAnonymous() {
        return identifier.isEmpty()
                || identifier.startsWith("docker:")
                || InetAddresses.isInetAddress(identifier)
                || containerId().isPresent();
    }

    /** A key that is equal for all interfaces of one container, as far as that is known without Docker. */
    String owner() {
        return pod.map(PodRef::note).or(this::containerId).orElse(identifier.isEmpty() ? port : identifier);
    }

    /** Whether the text is the pod's name, with or without its namespace, its uid, or the identifier. */
    public boolean isNamed(String text) {
        return !text.isEmpty()
                && (identifier.equals(text)
                        || pod.filter(it -> List.of(it.toString(), it.name(), it.uid())
                                        .contains(text))
                                .isPresent());
    }
}
