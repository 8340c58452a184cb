package io.fastdp.kubernetes.api;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonFieldFilter;
import io.fastdp.kubernetes.api.ApiHttpClient.Request;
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
 * The agent's typed requests to the Kubernetes API server: nodes, the peer list, the DaemonSet and events. Thread-safe;
 * each call blocks for a bounded time and is not retried.
 */
public final class ApiServerClient {
    private static final String NODES = "/api/v1/nodes";
    private static final String CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps";
    private static final String SERVICE_CIDRS = "/apis/networking.k8s.io/v1/servicecidrs";
    private static final String DAEMON_SET = "/apis/apps/v1/namespaces/kube-system/daemonsets/weave-net";
    private static final String FIELD_MANAGER = "?fieldManager=kube-peers.weave.works";
    /** The page size for nodes. Node objects are large, because they list all their images. */
    private static final int PAGE = 50;

    private static final JsonFieldFilter NODE_FIELDS = JsonFieldFilter.of(Stream.concat(
                    Stream.of("metadata.continue"), ClusterNode.FIELDS.stream().map(field -> "items." + field))
            .toList());
    private static final String MERGE = "application/strategic-merge-patch+json";

    private static final int HTTPS = 443;

    private final ApiServerConfig config;
    private final ApiHttpClient client;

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

    /** All nodes. */
    public NodeList nodes() throws ApiException {
        List<ClusterNode> nodes = new ArrayList<>();
        String next = "";
        while (true) {
            String target = NODES + "?limit=" + PAGE + (next.isEmpty() ? "" : "&continue=" + encoded(next));
            Map<String, Object> page =
                    read("list nodes", client.execute(Request.get("list nodes", target)), NODE_FIELDS);
            Json.objects(page, "items").forEach(node -> nodes.add(ClusterNode.of(node)));
            Map<String, Object> metadata = Json.object(page, "metadata");
            next = Json.text(metadata, "continue");
            if (next.isEmpty()) {
                return new NodeList(nodes);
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
        Map<String, Object> set = find(
                        "read the DaemonSet", DAEMON_SET, JsonFieldFilter.of("spec.template.spec.containers.name"))
                .orElse(Map.of());
        Map<String, Object> template = Json.object(Json.object(set, "spec"), "template");
        return Json.objects(Json.object(template, "spec"), "containers").stream()
                .map(container -> Json.text(container, "name"))
                .toList();
    }

    /** The {@code ClusterConfiguration} of kubeadm, which is YAML; empty if kubeadm did not create this cluster. */
    public Optional<String> kubeadmConfiguration() throws ApiException {
        return find("read the ConfigMap kubeadm-config", CONFIG_MAPS + "/kubeadm-config", JsonFieldFilter.of("data"))
                .map(map -> Json.text(Json.object(map, "data"), "ClusterConfiguration"));
    }

    /** The CIDRs of all ServiceCIDR objects, as written there; empty if the cluster is too old to have such objects. */
    public Optional<List<String>> serviceCidrs() throws ApiException {
        return find("list servicecidrs", SERVICE_CIDRS, JsonFieldFilter.of("items.spec.cidrs"))
                .map(list -> Json.objects(list, "items").stream()
                        .flatMap(item -> Json.texts(Json.object(item, "spec"), "cidrs").stream())
                        .toList());
    }

    /** The pods of a node that have not terminated, as {@code namespace/name}, by their addresses. */
    public Map<String, String> podNames(String node) throws ApiException {
        String what = "list the pods of node " + node;
        // With this version the server answers from its cache, which has an index of nodes.
        String target = "/api/v1/pods?resourceVersion=0&fieldSelector=" + encoded("spec.nodeName=" + node);
        JsonFieldFilter wanted = JsonFieldFilter.of(
                "items.metadata.namespace", "items.metadata.name", "items.status.phase", "items.status.podIPs.ip");
        Map<String, String> names = new LinkedHashMap<>();
        for (Map<String, Object> pod :
                Json.objects(read(what, client.execute(Request.get(what, target)), wanted), "items")) {
            Map<String, Object> metadata = Json.object(pod, "metadata");
            Map<String, Object> status = Json.object(pod, "status");
            if (!List.of("Succeeded", "Failed").contains(Json.text(status, "phase"))) {
                String name = Json.text(metadata, "namespace") + "/" + Json.text(metadata, "name");
                Json.objects(status, "podIPs").forEach(address -> names.put(Json.text(address, "ip"), name));
            }
        }
        return names;
    }

    /** The peer list; empty if it was never written. */
    public Optional<StoredPeerList> peerList() throws ApiException {
        String what = "read the peer list";
        Optional<Map<String, Object>> map = find(what, CONFIG_MAPS + "/" + config.peerList(), JsonFieldFilter.ALL);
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
        Map<String, Object> empty = new LinkedHashMap<>();
        empty.put("apiVersion", "v1");
        empty.put("kind", "ConfigMap");
        empty.put("metadata", Map.of("name", config.peerList(), "namespace", "kube-system"));
        try {
            client.execute(new Request(
                    "create the peer list",
                    "POST",
                    CONFIG_MAPS + FIELD_MANAGER,
                    ApiHttpClient.JSON,
                    Optional.of(empty)));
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
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        Map<String, Object> condition = new LinkedHashMap<>();
        condition.put("type", ClusterNode.NETWORK);
        condition.put("status", "False");
        condition.put("reason", "WeaveIsUp");
        condition.put("message", "Weave pod has set this");
        condition.put("lastTransitionTime", time);
        condition.put("lastHeartbeatTime", time);
        Map<String, Object> patch = Map.of("status", Map.of("conditions", List.of(condition)));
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
        client.execute(new Request(
                "create an event on " + warning.object().kind() + " "
                        + warning.object().namespace() + "/" + warning.object().name(),
                "POST",
                "/api/v1/namespaces/" + encoded(warning.object().namespace()) + "/events",
                ApiHttpClient.JSON,
                Optional.of(warning.toJson(now))));
    }

    /** Reads an object, with the wanted fields only. */
    static Map<String, Object> read(String what, byte[] body, JsonFieldFilter wanted) throws ApiException {
        try {
            return Json.read(body, wanted);
        } catch (IOException e) {
            throw ApiException.unreadable(what, e);
        }
    }

    /** Fetches an object or a list, with the wanted fields only. */
    Map<String, Object> get(String what, String target, JsonFieldFilter wanted) throws ApiException {
        return read(what, client.execute(Request.get(what, target)), wanted);
    }

    /** Fetches an object; empty if it does not exist. */
    private Optional<Map<String, Object>> find(String what, String path, JsonFieldFilter wanted) throws ApiException {
        try {
            return Optional.of(get(what, path, wanted));
        } catch (ApiException e) {
            if (e.isNotFound()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
