package io.fastdp.kubernetes.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.kubernetes.api.ApiHttpClient.Request;
import io.fastdp.kubernetes.objects.JsonFieldFilter;
import io.fastdp.kubernetes.objects.JsonTreeBuilder;
import io.fastdp.kubernetes.objects.NodeObject;
import io.fastdp.kubernetes.objects.ObjectList;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.kubernetes.objects.ServiceCidrObject;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * The agent's typed requests to the Kubernetes API server: nodes, pods, ConfigMaps, the DaemonSet and events. Thread-safe;
 * each call blocks for a bounded time, and is not retried unless its comment says so.
 */
public final class ApiServerClient {
    private static final String NODES = "/api/v1/nodes";
    private static final String NAMESPACES = "/api/v1/namespaces/";
    private static final String CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps";
    private static final String SERVICE_CIDRS = "/apis/networking.k8s.io/v1/servicecidrs";
    private static final String DAEMON_SET = "/apis/apps/v1/namespaces/kube-system/daemonsets/weave-net";
    private static final String FIELD_MANAGER = "?fieldManager=kube-peers.weave.works";
    /** The page size for nodes. Node objects are large, because they list all their images. */
    private static final int PAGE = 50;

    private static final JsonFieldFilter NODE_FIELDS = JsonFieldFilter.of(Stream.concat(
                    Stream.of("metadata.continue"), ClusterNode.FIELDS.stream().map(field -> "items." + field))
            .toList());
    private static final JsonFieldFilter POD_FIELDS = JsonFieldFilter.of(
            "items.metadata.name",
            "items.metadata.namespace",
            "items.metadata.uid",
            "items.spec.hostNetwork",
            "items.status.phase",
            "items.status.podIP",
            "items.status.podIPs.ip",
            "items.status.startTime");

    private static final String MERGE = "application/strategic-merge-patch+json";

    private static final int HTTPS = 443;

    private final ApiServerConfig config;
    private final ApiHttpClient client;

    private record DaemonSet(DaemonSetSpec spec) implements JsonRecord {}

    private record DaemonSetSpec(PodObject template) implements JsonRecord {}

    /** A ConfigMap of {@code kube-system}. */
    public record ConfigMap(ObjectMeta metadata, Map<String, String> data) implements JsonRecord {}

    private record NewConfigMap(@JsonUnwrapped NewObject header, Map<String, String> data) implements JsonRecord {}

    /** What every object needs to be created. */
    record NewObject(String apiVersion, String kind, Name metadata) implements JsonRecord {
        record Name(String name, String namespace) implements JsonRecord {}

        static NewObject of(String kind, String namespace, String name) {
            return new NewObject("v1", kind, new Name(name, namespace));
        }
    }

    private record NewCondition(
            String type,
            String status,
            String reason,
            String message,
            Instant lastTransitionTime,
            Instant lastHeartbeatTime)
            implements JsonRecord {}

    /**
     * Sends no request.
     *
     * @param timeout the timeout of a request, except those of {@link #stream}
     */
    public ApiServerClient(ApiServerConfig config, Duration timeout) {
        this.config = config;
        this.client = new ApiHttpClient(config, timeout);
    }

    /** The server's address, which in a pod is a Service IP; empty if it is unresolved or a proxy on this host. */
    public Optional<InetSocketAddress> service() {
        URI server = config.server();
        InetSocketAddress address =
                new InetSocketAddress(server.getHost(), server.getPort() < 0 ? HTTPS : server.getPort());
        return Optional.of(address)
                .filter(it -> !it.isUnresolved() && !it.getAddress().isLoopbackAddress());
    }

    /** The source address from which this host reaches the server; empty if there is no route. */
    public String ownAddress() {
        return config.ownAddress();
    }

    /** Waits before a request is repeated. */
    public interface Sleeper {
        void sleep(Duration time) throws InterruptedException;
    }

    /** All nodes. */
    public NodeList nodes() throws ApiException {
        return nodes(Duration.ZERO, time -> {});
    }

    /**
     * All nodes. Once the first page has arrived, a failed request is repeated, so that a busy server does not have to send
     * the earlier pages again.
     *
     * @param timeout how long to wait in total between the attempts for one page
     */
    public NodeList nodes(Duration timeout, Sleeper sleeper) throws ApiException {
        List<ClusterNode> nodes = new ArrayList<>();
        String next = "";
        while (true) {
            String target = NODES + "?limit=" + PAGE + (next.isEmpty() ? "" : "&continue=" + encoded(next));
            ObjectList page = nodePage(target, next.isEmpty() ? Duration.ZERO : timeout, sleeper);
            page.itemsAs(NodeObject.class).forEach(node -> nodes.add(ClusterNode.of(node)));
            next = page.metadata().next();
            if (next.isEmpty()) {
                return new NodeList(nodes);
            }
        }
    }

    private ObjectList nodePage(String target, Duration timeout, Sleeper sleeper) throws ApiException {
        ApiBackoff backoff = new ApiBackoff(Math::random);
        Duration left = timeout;
        while (true) {
            try {
                return get("list nodes", target, NODE_FIELDS, ObjectList.class);
            } catch (ApiException e) {
                Duration delay = backoff.after(e);
                left = left.minus(delay);
                if (e.endsList() || left.isNegative()) {
                    throw e;
                }
                try {
                    sleeper.sleep(delay);
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }

    /**
     * Sends a GET request and streams its response.
     *
     * @param what its purpose, for error messages
     * @param target the path and query
     * @param mediaType the media type to accept
     * @param thread runs one task at a time, in order; the listener is called on it, also for failures
     * @return a handle that cancels the request
     */
    public Closeable stream(String what, String target, String mediaType, Executor thread, ResponseListener listener) {
        return client.stream(Request.get(what, target).accepting(mediaType), thread, listener);
    }

    /** The names of the containers that the DaemonSet gives a new pod of a node; none if it creates no pods. */
    public List<String> nextContainers() throws ApiException {
        JsonFieldFilter wanted = JsonFieldFilter.of("spec.template.spec.containers.name");
        return find("read the DaemonSet", DAEMON_SET, wanted, DaemonSet.class)
                .map(set -> set.spec().template().containerNames())
                .orElse(List.of());
    }

    /** The {@code ClusterConfiguration} of kubeadm, which is YAML; empty if kubeadm did not create this cluster. */
    public Optional<String> kubeadmConfiguration() throws ApiException {
        return configMap("kubeadm-config").map(map -> map.data().getOrDefault("ClusterConfiguration", ""));
    }

    /** The CIDRs of all ServiceCIDR objects, as written there; empty if the cluster is too old to have such objects. */
    public Optional<List<String>> serviceCidrs() throws ApiException {
        return find("list servicecidrs", SERVICE_CIDRS, JsonFieldFilter.of("items.spec.cidrs"), ObjectList.class)
                .map(list -> list.itemsAs(ServiceCidrObject.class).stream()
                        .flatMap(item -> item.spec().cidrs().stream())
                        .toList());
    }

    /** The pods of a node that have not terminated, as {@code namespace/name}, by their addresses. */
    public Map<String, String> podNames(String node) throws ApiException {
        Map<String, String> names = new LinkedHashMap<>();
        for (PodObject pod : pods("list the pods of node " + node, node)) {
            if (!pod.hasTerminated()) {
                String name = pod.metadata().namespace() + "/" + pod.metadata().name();
                pod.status().podIPs().forEach(address -> names.put(address.ip(), name));
            }
        }
        return names;
    }

    /** The metadata, containers and phase of a pod, never from the server's cache; empty if there is no such pod. */
    public Optional<PodObject> pod(String namespace, String name) throws ApiException {
        String path = NAMESPACES + encoded(namespace) + "/pods/" + encoded(name);
        return find(
                "read pod " + namespace + "/" + name,
                path,
                JsonFieldFilter.of(
                        "metadata.uid",
                        "metadata.labels",
                        "metadata.annotations",
                        "metadata.ownerReferences",
                        "spec.containers",
                        "spec.initContainers",
                        "status.phase"),
                PodObject.class);
    }

    /** The names, creation times and phases of the pods that have a label, never from the server's cache. */
    public List<PodObject> labelledPods(String namespace, String label, String value) throws ApiException {
        String target = NAMESPACES + encoded(namespace) + "/pods?labelSelector=" + encoded(label + "=" + value);
        JsonFieldFilter wanted =
                JsonFieldFilter.of("items.metadata.name", "items.metadata.creationTimestamp", "items.status.phase");
        return get("list the pods of namespace " + namespace, target, wanted, ObjectList.class)
                .itemsAs(PodObject.class);
    }

    /** The annotations of a namespace; empty if there is no such namespace. */
    public Optional<ObjectMeta> namespace(String name) throws ApiException {
        return find(
                        "read namespace " + name,
                        NAMESPACES + encoded(name),
                        JsonFieldFilter.of("metadata.annotations"),
                        JsonField.class)
                .map(ObjectMeta::of);
    }

    /** The version and the data of a ConfigMap in {@code kube-system}; empty if it does not exist. */
    public Optional<ConfigMap> configMap(String name) throws ApiException {
        return find(
                "read the ConfigMap " + name,
                CONFIG_MAPS + "/" + name,
                JsonFieldFilter.of("metadata.resourceVersion", "data"),
                ConfigMap.class);
    }

    /**
     * Sets one key of a ConfigMap in {@code kube-system}, and returns false if the ConfigMap has changed.
     *
     * @param version the version that was read; blank to create the ConfigMap
     */
    public boolean compareAndSet(String name, String version, String key, String value) throws ApiException {
        String what = "write the ConfigMap " + name;
        Map<String, String> data = Map.of(key, value);
        Object patch = Map.of("metadata", Map.of("resourceVersion", version), "data", data);
        try {
            client.execute(
                    version.isEmpty()
                            ? Request.post(
                                    what,
                                    CONFIG_MAPS,
                                    new NewConfigMap(NewObject.of("ConfigMap", "kube-system", name), data))
                            : new Request(what, "PATCH", CONFIG_MAPS + "/" + name, MERGE, Optional.of(patch)));
            return true;
        } catch (ApiException e) {
            if (e.isConflict() || e.isNotFound()) {
                return false;
            }
            throw e;
        }
    }

    List<PodObject> pods(String what, String node) throws ApiException {
        // With this version the server answers from its cache, which has an index of nodes.
        String target = "/api/v1/pods?resourceVersion=0&fieldSelector=" + encoded("spec.nodeName=" + node);
        return get(what, target, POD_FIELDS, ObjectList.class).itemsAs(PodObject.class);
    }

    /** The peer list; empty if it was never written. */
    public Optional<StoredPeerList> peerList() throws ApiException {
        String what = "read the peer list";
        Optional<JsonField> map =
                find(what, CONFIG_MAPS + "/" + config.peerList(), JsonFieldFilter.ALL, JsonField.class);
        try {
            return map.isPresent() ? Optional.of(StoredPeerList.of(map.get())) : Optional.empty();
        } catch (IOException e) {
            throw ApiException.unreadable(what, e);
        }
    }

    /** The peer list, created if there is none. */
    public StoredPeerList getOrCreatePeerList() throws ApiException {
        Optional<StoredPeerList> present = peerList();
        return present.isPresent() ? present.get() : create();
    }

    private StoredPeerList create() throws ApiException {
        NewObject empty = NewObject.of("ConfigMap", "kube-system", config.peerList());
        try {
            client.execute(Request.post("create the peer list", CONFIG_MAPS + FIELD_MANAGER, empty));
        } catch (ApiException e) {
            if (!e.isConflict()) { // a conflict means that another peer created it first
                throw e;
            }
        }
        return peerList()
                .orElseThrow(() -> ApiException.unreadable(
                        "read the peer list", new IOException("it is missing although it was just created")));
    }

    /**
     * Writes the list, unless it has changed since it was read.
     *
     * @throws ApiException a conflict if it has changed
     */
    public void write(StoredPeerList changed) throws ApiException {
        client.execute(new Request(
                "write the peer list",
                "PUT",
                CONFIG_MAPS + "/" + config.peerList() + FIELD_MANAGER,
                ApiHttpClient.JSON,
                Optional.of(changed.toJson())));
    }

    /**
     * Reports that a node has a network.
     *
     * @param now for the condition's times
     */
    public void reportNetworkUp(String node, Instant now) throws ApiException {
        Instant time = now.truncatedTo(ChronoUnit.SECONDS);
        NewCondition condition =
                new NewCondition(ClusterNode.NETWORK, "False", "WeaveIsUp", "Weave pod has set this", time, time);
        Object patch = Map.of("status", Map.of("conditions", List.of(condition)));
        client.execute(new Request(
                "set the condition of node " + node,
                "PATCH",
                NODES + "/" + encoded(node) + "/status" + FIELD_MANAGER,
                MERGE,
                Optional.of(patch)));
    }

    /**
     * Creates a Warning event about an object.
     *
     * @param now for the event's times
     * @throws ApiException a conflict if there is such an event already
     */
    public void warn(WarningEvent warning, Instant now) throws ApiException {
        WarningEvent.Subject object = warning.object();
        client.execute(Request.post(
                "create an event on " + object.kind() + " " + object.namespace() + "/" + object.name(),
                NAMESPACES + encoded(warning.namespace()) + "/events",
                warning.toJson(now)));
    }

    /** Fetches an object or a list, with the wanted fields only. */
    <T> T get(String what, String target, JsonFieldFilter wanted, Class<T> type) throws ApiException {
        byte[] body = client.execute(Request.get(what, target));
        try {
            return JsonField.root(JsonTreeBuilder.read(body, wanted)).asLenient(type);
        } catch (IOException e) {
            throw ApiException.unreadable(what, e);
        }
    }

    /** Fetches an object; empty if it does not exist. */
    private <T> Optional<T> find(String what, String path, JsonFieldFilter wanted, Class<T> type) throws ApiException {
        try {
            return Optional.of(get(what, path, wanted, type));
        } catch (ApiException e) {
            if (e.isNotFound()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
