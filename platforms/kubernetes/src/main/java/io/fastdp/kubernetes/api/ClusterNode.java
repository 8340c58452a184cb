package io.fastdp.kubernetes.api;

import io.fastdp.kubernetes.objects.NodeObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields of a Kubernetes Node object that the agent needs to find and count its peers. Immutable.
 *
 * @param name the name of the Node object
 * @param addresses where its agent can be reached, best first: IPv4 addresses, IPv6 addresses, then host names, each
 *     with internal ones first
 * @param hasNetwork whether its condition NetworkUnavailable is {@code False}
 * @param ready the status of its condition Ready: {@code True}, {@code False}, {@code Unknown}, or empty
 * @param readySince when that status began; empty if it is not known
 * @param runsAgents whether fastdp's DaemonSet runs an agent on it, judged by its labels and taints
 * @param podCidrs the ranges that Kubernetes has assigned to its pods, as written there
 */
public record ClusterNode(
        String name,
        List<String> addresses,
        boolean hasNetwork,
        String ready,
        Optional<Instant> readySince,
        boolean runsAgents,
        List<String> podCidrs) {
    /** The fields that {@link #of} reads. */
    public static final List<String> FIELDS = List.of(
            "metadata.name",
            "metadata.labels.kubernetes\\.io/os",
            "metadata.labels.type",
            "spec.podCIDRs",
            "spec.taints.key",
            "status.addresses",
            "status.conditions.type",
            "status.conditions.status",
            "status.conditions.lastTransitionTime");

    static final String NETWORK = "NetworkUnavailable";
    /** Longer than a reboot or a short repair of a node. */
    private static final Duration LOST_AFTER = Duration.ofHours(1);

    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1?\\d?\\d)";
    /** IPv4 addresses outside 0.0.0.0/8 and 127.0.0.0/8. */
    private static final Pattern IPV4 = Pattern.compile("(?!0\\.|127\\.)" + OCTET + "(\\." + OCTET + "){3}");

    /** Neither loopback, link-local nor multicast. */
    private static final Pattern IPV6 =
            Pattern.compile("(?i)(?!fe[89ab].:|ff..:)[0-9a-f]{1,4}:[0-9a-f]{0,4}:[0-9a-f:]*");

    private static final Pattern HOST = Pattern.compile("(?=.*[A-Za-z])[A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)*\\.?");

    /** Copies the lists. */
    public ClusterNode {
        addresses = List.copyOf(addresses);
        podCidrs = List.copyOf(podCidrs);
    }

    public static ClusterNode of(NodeObject node) {
        NodeObject.Condition ready = node.condition("Ready");
        return new ClusterNode(
                node.metadata().name(),
                addresses(node.status().addresses()),
                node.condition(NETWORK).status().equals("False"),
                ready.status(),
                ready.lastTransitionTime(),
                runsAgents(node.metadata().labels(), node.spec().taints()),
                node.spec().podCIDRs());
    }

    /** The rule of the manifest's DaemonSet. A node without labels counts: clusters have had them since 1.14 only. */
    private static boolean runsAgents(Map<String, String> labels, List<NodeObject.Taint> taints) {
        String system = labels.getOrDefault("kubernetes.io/os", "");
        return (system.isEmpty() || system.equals("linux"))
                && !labels.getOrDefault("type", "").equals("virtual-kubelet")
                && taints.stream().noneMatch(taint -> taint.key().startsWith("virtual-kubelet.io/"));
    }

    private static List<String> addresses(List<NodeObject.Address> all) {
        return Stream.of(IPV4, IPV6, HOST)
                .flatMap(form -> Stream.of("InternalIP", "ExternalIP", "InternalDNS", "Hostname", "ExternalDNS")
                        .flatMap(type -> all.stream().filter(each -> each.type().equals(type)))
                        .map(each -> each.address().strip())
                        .filter(address -> form.matcher(address).matches()))
                .distinct()
                .toList();
    }

    /** Whether it is ready according to Kubernetes. */
    public boolean isReady() {
        return ready.equals("True");
    }

    /**
     * Whether its kubelet has not reported for a long time. Ready is then Unknown; it is False while a kubelet waits
     * for a network, as on all nodes of a new cluster.
     */
    boolean isLost(Instant now) {
        return ready.equals("Unknown")
                && readySince
                        .filter(since -> since.plus(LOST_AFTER).isBefore(now))
                        .isPresent();
    }
}
