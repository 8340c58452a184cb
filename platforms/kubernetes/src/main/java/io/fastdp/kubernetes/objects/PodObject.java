package io.fastdp.kubernetes.objects;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A Kubernetes Pod, or the template of one. Immutable. */
public record PodObject(ObjectMeta metadata, Spec spec, Status status) implements JsonRecord {
    /** The annotation on the API server's copy of a static pod that holds the uid by which the node knows the pod. */
    public static final String MIRROR = "kubernetes.io/config.mirror";

    public record Spec(String nodeName, boolean hostNetwork, List<Container> containers, List<Container> initContainers)
            implements JsonRecord {}

    public record Container(
            String name,
            String restartPolicy,
            List<Port> ports,
            JsonField livenessProbe,
            JsonField readinessProbe,
            JsonField startupProbe,
            JsonField lifecycle)
            implements JsonRecord {
        /** The TCP ports to which the kubelet connects, for probes and for lifecycle hooks. */
        Stream<Integer> probedPorts() {
            return Stream.of(
                            livenessProbe,
                            readinessProbe,
                            startupProbe,
                            lifecycle.get("postStart"),
                            lifecycle.get("preStop"))
                    .flatMap(handler -> Stream.of("httpGet", "tcpSocket", "grpc")
                            .map(kind -> handler.get(kind).get("port")))
                    .flatMap(port -> port.isInt()
                            ? Stream.of(port.intValue())
                            : ports.stream()
                                    .filter(each -> each.name().equals(port.value()))
                                    .map(Port::containerPort));
        }
    }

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

    /** The TCP ports to which the kubelet connects, in ascending order. */
    public List<Integer> probedPorts() {
        return Stream.concat(spec.containers().stream(), spec.initContainers().stream())
                .flatMap(Container::probedPorts)
                .distinct()
                .sorted()
                .toList();
    }

    public List<String> containerNames() {
        return spec.containers().stream().map(Container::name).toList();
    }
}
