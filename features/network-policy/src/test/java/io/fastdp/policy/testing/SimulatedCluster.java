package io.fastdp.policy.testing;

import static io.fastdp.policy.testing.StateFeeder.feed;

import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.NamespacedName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Pods, namespaces, policies, nodes and hosts outside, which change step by step; each change is reported as the API
 * server would do it. Pods and steps have the short form of {@code vectors/network-policy-cases.json}. Ends of
 * connections are named {@code namespace/pod}, {@code node:NAME} and {@code ext:NAME}. Confined to one thread.
 */
public final class SimulatedCluster {
    /** An event of the API server: an added or changed object, or with an empty object a deletion. */
    public record Event(Kind kind, NamespacedName name, Map<String, Object> object) {
        public void applyTo(PolicyState state) {
            if (object.isEmpty()) {
                state.deleted(kind, name);
            } else {
                feed(state, kind, object);
            }
        }
    }

    private final Map<String, Map<String, Object>> pods = new LinkedHashMap<>();
    private final Map<String, Map<String, Object>> namespaces = new LinkedHashMap<>();
    private final Map<String, Map<String, Object>> policies = new LinkedHashMap<>();
    private final Map<String, List<String>> outside = new LinkedHashMap<>();
    private final Map<String, List<String>> nodes = new LinkedHashMap<>();
    private final Consumer<Event> listener;
    private int uids;

    /** Starts with a cluster of the vectors, and reports all its objects. */
    public SimulatedCluster(Map<String, Object> world, Consumer<Event> listener) {
        this.listener = listener;
        objects(world, "namespaces").forEach(this::putNamespace);
        objects(world, "pods").forEach(this::addPod);
        objects(world, "externals").forEach(each -> outside.put(text(each, "name"), texts(each, "ips")));
        objects(world, "nodes").forEach(each -> nodes.put(text(each, "name"), texts(each, "ips")));
    }

    private static String text(Map<String, Object> object, String field) {
        return Objects.requireNonNull(object.get(field), field).toString();
    }

    @SuppressWarnings("unchecked")
    private static List<String> texts(Map<String, Object> object, String field) {
        return (List<String>) object.getOrDefault(field, List.of());
    }

    @SuppressWarnings("unchecked")
    private static List<Map<String, Object>> objects(Map<String, Object> object, String field) {
        return (List<Map<String, Object>>) object.getOrDefault(field, List.of());
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> object(Map<String, Object> of, String field) {
        return (Map<String, Object>) of.getOrDefault(field, Map.of());
    }

    private static Map<String, Object> known(Map<String, Map<String, Object>> all, String name) {
        return Objects.requireNonNull(all.get(name), name);
    }

    /** The names of all pods. */
    public Set<String> pods() {
        return Set.copyOf(pods.keySet());
    }

    /** The names of all policies. */
    public Set<String> policies() {
        return Set.copyOf(policies.keySet());
    }

    public Collection<Map<String, Object>> policyObjects() {
        return policies.values();
    }

    /** The labels of a pod, a namespace or a node. A node has the label {@code k} with the last character of its name. */
    public Map<String, Object> labels(String name) {
        return name.startsWith("node:")
                ? Map.copyOf(nodeLabels(name))
                : object(known(name.contains("/") ? pods : namespaces, name), "labels");
    }

    public static Map<String, String> nodeLabels(String node) {
        return Map.of("k", node.substring(node.length() - 1));
    }

    /** The named ports of a pod. */
    public List<Map<String, Object>> ports(String pod) {
        return objects(known(pods, pod), "ports");
    }

    /** The addresses of nodes by their names. */
    public Map<String, List<String>> nodes() {
        return nodes;
    }

    /** The addresses of hosts outside by their names. */
    public Map<String, List<String>> outside() {
        return outside;
    }

    /** Of an end; a pod of the host's network has those of its node. */
    public List<String> addresses(String end) {
        if (end.startsWith("ext:")) {
            return outside.getOrDefault(end.substring("ext:".length()), List.of());
        }
        return isPod(end) ? texts(known(pods, end), "ips") : nodes.getOrDefault(node(end), List.of());
    }

    /** The node on which an end is; blank outside the cluster. */
    public String node(String end) {
        if (end.startsWith("ext:")) {
            return "";
        }
        return end.startsWith("node:") ? end.substring("node:".length()) : text(known(pods, end), "node");
    }

    /** Whether an end is a pod with a network of its own. */
    public boolean isPod(String end) {
        Map<String, Object> pod = pods.get(end);
        return pod != null && !Boolean.TRUE.equals(pod.get("hostNetwork"));
    }

    /** Whether a pod neither succeeded nor failed. */
    public boolean isRunning(String pod) {
        return !Set.of("Succeeded", "Failed").contains(text(known(pods, pod), "phase"));
    }

    /** A step of the vectors. */
    public void apply(Map<String, Object> step) {
        switch (text(step, "op")) {
            case "apply" -> putPolicy(object(step, "policy"));
            case "delete-policy" -> deletePolicy(text(step, "ns") + "/" + text(step, "name"));
            case "add-pod" -> addPod(object(step, "pod"));
            case "delete-pod" -> deletePod(text(step, "pod"));
            case "pod-phase" -> changePod(text(step, "pod"), "phase", text(step, "phase"));
            case "pod-ip" -> changePod(text(step, "pod"), "ips", texts(step, "ips"));
            case "label-pod" -> {
                String pod = text(step, "pod");
                changePod(pod, "labels", labels(known(pods, pod), object(step, "labels")));
            }
            case "label-namespace" -> {
                Map<String, Object> changed = new HashMap<>(known(namespaces, text(step, "ns")));
                changed.put("labels", labels(changed, object(step, "labels")));
                putNamespace(changed);
            }
            case "add-namespace" -> putNamespace(object(step, "namespace"));
            case "delete-namespace" -> deleteNamespace(text(step, "ns"));
            default -> throw new IllegalArgumentException(step.toString());
        }
    }

    /** Null removes a label. */
    private static Map<String, Object> labels(Map<String, Object> of, Map<String, @Nullable Object> changes) {
        Map<String, Object> labels = new HashMap<>(object(of, "labels"));
        changes.forEach((key, value) -> {
            if (value == null) {
                labels.remove(key);
            } else {
                labels.put(key, value);
            }
        });
        return labels;
    }

    /** A policy as the API server has it. The name of a cluster policy is {@code /NAME} here. */
    public void putPolicy(Map<String, Object> policy) {
        Map<String, Object> metadata = object(policy, "metadata");
        policies.put(metadata.getOrDefault("namespace", "") + "/" + text(metadata, "name"), policy);
        tell(kindOf(policy), metadata, policy);
    }

    public void deletePolicy(String name) {
        Map<String, Object> policy = known(policies, name);
        policies.remove(name);
        tell(kindOf(policy), object(policy, "metadata"), Map.of());
    }

    private static Kind kindOf(Map<String, Object> policy) {
        return object(policy, "metadata").containsKey("namespace") ? Kind.NETWORK_POLICY : Kind.CLUSTER_POLICY;
    }

    /** With name and labels. */
    public void putNamespace(Map<String, Object> namespace) {
        namespaces.put(text(namespace, "name"), namespace);
        tell(Kind.NAMESPACE, namespace, Map.of("metadata", namespace));
    }

    /** With all that is in it. */
    private void deleteNamespace(String name) {
        pods().stream().filter(pod -> pod.startsWith(name + "/")).forEach(this::deletePod);
        policies().stream().filter(policy -> policy.startsWith(name + "/")).forEach(this::deletePolicy);
        tell(Kind.NAMESPACE, known(namespaces, name), Map.of());
        namespaces.remove(name);
    }

    public void addPod(Map<String, Object> pod) {
        Map<String, Object> added = new HashMap<>(pod);
        added.put("uid", "uid-" + uids++);
        String name = text(pod, "ns") + "/" + text(pod, "name");
        pods.put(name, added);
        tellPod(name);
    }

    /** Gives a field of the short form another value. */
    public void changePod(String name, String field, Object value) {
        known(pods, name).put(field, value);
        tellPod(name);
    }

    public void deletePod(String name) {
        Map<String, Object> pod = known(pods, name);
        pods.remove(name);
        tell(Kind.POD, Map.of("namespace", text(pod, "ns"), "name", text(pod, "name")), Map.of());
    }

    private void tellPod(String name) {
        Map<String, Object> pod = served(known(pods, name));
        tell(Kind.POD, object(pod, "metadata"), pod);
    }

    private void tell(Kind kind, Map<String, Object> metadata, Map<String, Object> object) {
        String namespace = metadata.getOrDefault("namespace", "").toString();
        listener.accept(new Event(kind, new NamespacedName(namespace, text(metadata, "name")), object));
    }

    /** A pod as the API server has it. */
    private static Map<String, Object> served(Map<String, Object> pod) {
        Map<String, Object> metadata = new HashMap<>(Map.of(
                "namespace", text(pod, "ns"),
                "name", text(pod, "name"),
                "uid", text(pod, "uid"),
                "labels", object(pod, "labels")));
        if (Boolean.TRUE.equals(pod.get("deletionTimestamp"))) {
            metadata.put("deletionTimestamp", "2026-01-01T00:00:00Z");
        }
        List<Object> ports = new ArrayList<>();
        for (Map<String, Object> port : objects(pod, "ports")) {
            Map<String, Object> served = new HashMap<>(port);
            served.put("containerPort", Integer.parseInt(String.valueOf(port.getOrDefault("port", 0))));
            ports.add(served);
        }
        Map<String, Object> status = new HashMap<>(Map.of("phase", text(pod, "phase")));
        List<String> addresses = texts(pod, "ips");
        if (!addresses.isEmpty()) {
            status.put("podIP", addresses.get(0));
            status.put("podIPs", addresses.stream().map(ip -> Map.of("ip", ip)).toList());
        }
        return Map.of(
                "metadata", metadata,
                "spec",
                        Map.of(
                                "nodeName", text(pod, "node"),
                                "hostNetwork", pod.getOrDefault("hostNetwork", false),
                                "containers", List.of(Map.of("ports", ports))),
                "status", status);
    }
}
