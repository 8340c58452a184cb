package io.fastdp.kubernetes.objects;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A Kubernetes Pod, or the template of one. Immutable. */
public record PodObject(ObjectMeta metadata, Spec spec, Status status) implements JsonRecord {
    public record Spec(String nodeName, boolean hostNetwork, List<Container> containers, List<Container> initContainers)
            implements JsonRecord {}

    public record Container(String name, String restartPolicy, List<Port> ports) implements JsonRecord {}

    /** The protocol stays untyped, so that a malformed one is not taken for the default. */
    public record Port(String name, int containerPort, JsonField protocol) implements JsonRecord {}

    public record Status(String phase, String podIP, List<Address> podIPs, Optional<Instant> startTime)
            implements JsonRecord {}

    public record Address(String ip) implements JsonRecord {}

    public boolean hasTerminated() {
        return status.phase().equals("Succeeded") || status.phase().equals("Failed");
    }

    public List<String> containerNames() {
        return spec.containers().stream().map(Container::name).toList();
    }
}
