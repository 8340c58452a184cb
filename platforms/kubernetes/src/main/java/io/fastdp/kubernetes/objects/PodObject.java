package io.fastdp.kubernetes.objects;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A Kubernetes Pod, or the template of one. Immutable. */
public record PodObject(ObjectMeta metadata, Spec spec, Status status) implements JsonRecord {
    /** The annotation on the API server's copy of a static pod that holds the uid by which the node knows the pod. */
    public static final String MIRROR = "kubernetes.io/config.mirror";

    public record Spec(String nodeName, boolean hostNetwork, List<Container> containers, List<Container> initContainers)
            implements JsonRecord {}

    public record Container(String name, String restartPolicy, List<Port> ports) implements JsonRecord {}

    /** The protocol stays untyped, so that a malformed one is not taken for the default. */
    public record Port(String name, int containerPort, JsonField protocol) implements JsonRecord {}

    public record Status(String phase, String podIP, List<Address> podIPs, Optional<Instant> startTime)
            implements JsonRecord {}

    public record Address(String ip) implements JsonRecord {}

    /** The uid that the kubelet passes to CNI plugins. */
    public String uidOnNode() {
        String mirrored = metadata.annotations().getOrDefault(MIRROR, "");
        return mirrored.isEmpty() ? metadata.uid() : mirrored;
    }

    public boolean hasTerminated() {
        return status.phase().equals("Succeeded") || status.phase().equals("Failed");
    }

    public List<String> containerNames() {
        return spec.containers().stream().map(Container::name).toList();
    }
}
