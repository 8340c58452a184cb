package io.fastdp.policy.model;

import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.objects.PodObject;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reduces Kubernetes pods and namespaces to what network policies depend on. Stateless. */
public final class PodAndNamespaceReader {
    /**
     * The paths of the fields that are read, besides name, namespace and uid. A dot in a name is escaped with a
     * backslash.
     */
    public static final List<String> POD_FIELDS = List.of(
            "metadata.labels",
            annotation(PodObject.MIRROR),
            "metadata.deletionTimestamp",
            "spec.nodeName",
            "spec.hostNetwork",
            "spec.containers.ports",
            "spec.initContainers.ports",
            "spec.initContainers.restartPolicy",
            "status.phase",
            "status.podIP",
            "status.podIPs");

    /** OVN-Kubernetes' name for {@link Namespace#MULTICAST}, which counts if that is absent. */
    private static final String OVN_MULTICAST = "k8s.ovn.org/multicast-enabled";

    public static final List<String> NAMESPACE_FIELDS =
            List.of("metadata.labels", annotation(Namespace.MULTICAST), annotation(OVN_MULTICAST));

    private PodAndNamespaceReader() {}

    static String annotation(String name) {
        return "metadata.annotations." + name.replace(".", "\\.");
    }

    /** The name of any object; the namespace is blank if its kind has none. */
    private static NamespacedName name(ObjectMeta metadata) {
        return new NamespacedName(metadata.namespace().intern(), metadata.name());
    }

    /** Reads {@link #NAMESPACE_FIELDS}. */
    public static Namespace namespace(ObjectMeta metadata) {
        String name = metadata.name().intern();
        Map<String, String> labels = labels(metadata);
        labels.put(Namespace.NAME_LABEL, name);
        Map<String, String> annotations = metadata.annotations();
        String multicast = annotations.getOrDefault(Namespace.MULTICAST, annotations.getOrDefault(OVN_MULTICAST, ""));
        return new Namespace(name, labels, Boolean.parseBoolean(multicast));
    }

    /** Reads {@link #POD_FIELDS}. */
    public static Pod pod(PodObject pod) {
        ObjectMeta metadata = pod.metadata();
        return new Pod(
                name(metadata),
                PodUid.of(pod.uidOnNode()),
                labels(metadata),
                addresses(pod.status()),
                pod.spec().nodeName().intern(),
                !pod.spec().hostNetwork() && !pod.hasTerminated(),
                metadata.deletionTimestamp().isPresent(),
                ports(pod.spec()));
    }

    /** The strings are interned, because many objects carry the same labels. */
    public static Map<String, String> labels(ObjectMeta metadata) {
        Map<String, String> labels = new HashMap<>();
        metadata.labels().forEach((key, value) -> labels.put(key.intern(), value.intern()));
        return labels;
    }

    private static List<InetAddress> addresses(PodObject.Status status) {
        return Stream.concat(Stream.of(status.podIP()), status.podIPs().stream().map(PodObject.Address::ip))
                .flatMap(each -> AddressParser.address(each).stream())
                .distinct()
                .toList();
    }

    /** Returns the named ports of containers and sidecars. If a name occurs twice, the first port wins. */
    public static List<Pod.Port> ports(PodObject.Spec spec) {
        Map<PortName, Pod.Port> ports = new LinkedHashMap<>();
        Stream.concat(
                        spec.containers().stream(),
                        spec.initContainers().stream()
                                .filter(each -> each.restartPolicy().equals("Always")))
                .flatMap(container -> container.ports().stream())
                .forEach(port -> {
                    String name = port.name().intern();
                    int number = port.containerPort();
                    if (!name.isEmpty() && number > 0 && number <= PolicyRule.PortRange.LAST) {
                        Protocol.parse(
                                        port.protocol().isMissing()
                                                ? Protocol.TCP.name()
                                                : port.protocol().value().toString())
                                .map(of -> new PortName(of, name))
                                .ifPresent(key -> ports.putIfAbsent(key, new Pod.Port(key, number)));
                    }
                });
        return List.copyOf(ports.values());
    }
}
