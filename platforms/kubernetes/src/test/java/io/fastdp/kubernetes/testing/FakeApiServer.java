package io.fastdp.kubernetes.testing;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fastdp.base.json.Json;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An API server over HTTP, with nodes, pods, namespaces and network policies that can be listed in pages and watched,
 * and ConfigMaps with versions. Every request may be answered by a {@link Fault} instead. Thread-safe.
 *
 * <p>The mock server of fabric8 would bring 58 jars, sends changes over WebSockets only, and refuses the patch of a
 * condition. For ConfigMaps and their conflicts its answers are the same.
 */
public final class FakeApiServer implements Closeable {
    private static final String NODES = "nodes";
    private static final String CONFIG_MAPS = "configmaps";

    /** Without such an object, the server lacks this resource, as Kubernetes before 1.33 does. */
    private static final String SERVICE_CIDRS = "servicecidrs";

    /** Of any namespace. */
    private static final String EVENTS = "/api/v1/events";

    private static final Pattern POD = Pattern.compile("/api/v1/namespaces/([^/]+)/pods/([^/]+)");
    private static final Pattern PODS_OF_NAMESPACE = Pattern.compile("/api/v1/namespaces/([^/]+)/pods");

    /** Resources by the paths of their lists. */
    private static final Map<String, String> PATHS = Map.of(
            "/api/v1/nodes",
            NODES,
            "/api/v1/pods",
            "pods",
            EVENTS,
            "events",
            "/api/v1/namespaces",
            "namespaces",
            "/apis/networking.k8s.io/v1/networkpolicies",
            "networkpolicies",
            "/apis/networking.k8s.io/v1/servicecidrs",
            SERVICE_CIDRS,
            "/api/v1/namespaces/kube-system/configmaps",
            CONFIG_MAPS,
            "/api/v1/namespaces/kube-system/services",
            "services",
            "/apis/apps/v1/namespaces/kube-system/daemonsets",
            "daemonsets");

    static {
        // Otherwise the end of an answer waits 40 ms until the client's kernel acknowledges its beginning.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final FakeObjects objects = new FakeObjects();
    private final List<Watch> watches = new ArrayList<>();
    private final List<String> requests = new ArrayList<>();
    private final List<String> patches = new ArrayList<>();
    private Function<String, Optional<Fault>> faults = request -> Optional.empty();
    private String token = "";
    private final Map<String, String> paths = new ConcurrentHashMap<>(PATHS);
    /** The served versions of custom resources, by the path of their API group. */
    private final Map<String, List<String>> groups = new HashMap<>();

    /** An open watch. */
    private static final class Watch {
        private final String resource;
        /** Events still to be sent. */
        private final List<Map<String, Object>> events = new ArrayList<>();

        private Watch(String resource) {
            this.resource = resource;
        }
    }

    /**
     * A fault instead of the right answer.
     *
     * @param status HTTP status; 0 breaks the connection off
     * @param retryAfter header of that name; blank = none
     * @param delayMillis before anything is answered
     * @param octets after which the right answer breaks off, if the status is 200
     */
    public record Fault(int status, String retryAfter, long delayMillis, int octets) {
        private static final int OK = 200;

        /** A fault without a part of the right answer. */
        public Fault(int status, String retryAfter, long delayMillis) {
            this(status, retryAfter, delayMillis, Integer.MAX_VALUE);
        }

        /** A refusal. */
        public static Fault status(int status) {
            return new Fault(status, "", 0);
        }

        /** The right answer, broken off after this many octets. */
        public static Fault cutAfter(int octets) {
            return new Fault(OK, "", 0, octets);
        }
    }

    /** On a port of 127.0.0.1, or of all addresses; 0 = any. */
    public FakeApiServer(InetAddress address, int port) throws IOException {
        server = HttpServer.create(new InetSocketAddress(address, port), 0);
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    /**
     * Runs one as a process.
     *
     * @param arguments address and port
     */
    public static void main(String[] arguments) throws IOException {
        FakeApiServer server = new FakeApiServer(InetAddress.getByName(arguments[0]), Integer.parseInt(arguments[1]));
        System.out.println("API server at " + server.uri());
    }

    /** Where it listens. */
    public URI uri() {
        InetSocketAddress at = server.getAddress();
        String host = at.getAddress().getHostAddress();
        return URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + at.getPort());
    }

    /** Answers requests, given as {@code METHOD target}, for which there is a fault by it. */
    public synchronized void failing(Function<String, Optional<Fault>> with) {
        faults = with;
    }

    /** Refuses requests without this token. */
    public synchronized void requireToken(String wanted) {
        token = wanted;
    }

    /** Serves a custom resource in these versions from now on, and ends its watches. Without a version, it is removed. */
    public synchronized void define(String group, String resource, String... versions) {
        paths.values().removeIf(resource::equals);
        groups.put("/apis/" + group, List.of(versions));
        Arrays.stream(versions).forEach(each -> paths.put("/apis/" + group + "/" + each + "/" + resource, resource));
        watches.removeIf(watch -> watch.resource.equals(resource));
        notifyAll();
    }

    /** Adds a node, or changes it. */
    public void putNode(String name, String address) {
        Map<String, Object> status = Map.of(
                "addresses",
                List.of(Map.of("type", "InternalIP", "address", address)),
                "conditions",
                List.of(Map.of("type", "Ready", "status", "True")),
                "images",
                List.of());
        put(NODES, Map.of("metadata", Map.of("name", name), "status", status));
    }

    /** Whether a node's agent has said that its network is up. */
    public synchronized boolean isNetworkUp(String node) {
        Map<String, Object> found =
                objects.get(NODES, FakeObjects.key("", node)).orElse(Map.of());
        return JsonTrees.objects(JsonTrees.object(found, "status"), "conditions").stream()
                .anyMatch(each -> JsonTrees.text(each, "type").equals("NetworkUnavailable")
                        && JsonTrees.text(each, "status").equals("False"));
    }

    /** Removes a node. */
    public void deleteNode(String name) {
        delete(NODES, "", name);
    }

    /**
     * Adds an object, or changes the one of its name.
     *
     * @param resource {@code nodes}, {@code pods}, {@code namespaces}, {@code networkpolicies} or {@code daemonsets}
     * @param object its uid and version are set by the server
     */
    public synchronized void put(String resource, Map<String, Object> object) {
        tell(objects.put(resource, object));
    }

    /** Removes an object, if it is there. */
    public synchronized void delete(String resource, String namespace, String name) {
        objects.delete(resource, FakeObjects.key(namespace, name)).ifPresent(this::tell);
    }

    /** All objects of a resource. */
    public synchronized Collection<Map<String, Object>> objects(String resource) {
        return objects.present(resource);
    }

    private void tell(FakeObjects.Change change) {
        for (Watch watch : watches) {
            if (watch.resource.equals(change.resource())) {
                watch.events.add(change.event());
            }
        }
        notifyAll();
    }

    /** Sends the last changes again, which a correct server never does. */
    public synchronized void repeat(int count) {
        objects.last(count).forEach(this::tell);
    }

    /** Makes changes and sends them in reverse order, which a correct server never does. */
    public synchronized void reverse(Runnable changes) {
        List<Integer> before =
                watches.stream().map(watch -> watch.events.size()).toList();
        changes.run();
        for (int i = 0; i < before.size(); i++) {
            List<Map<String, Object>> events = watches.get(i).events;
            Collections.reverse(events.subList(before.get(i), events.size()));
        }
    }

    /** Sends the current version to all watches. */
    public synchronized void bookmark() {
        Map<String, Object> object = Map.of("metadata", Map.of("resourceVersion", objects.version()));
        watches.forEach(watch -> watch.events.add(Map.of("type", "BOOKMARK", "object", object)));
        notifyAll();
    }

    /** Forgets old changes: watches and lists that continue from an old version are answered with 410 Gone. */
    public synchronized void compact() {
        objects.compact();
    }

    /** Breaks all watches off. */
    public synchronized void cutWatches() {
        watches.clear();
        notifyAll();
    }

    /** How many watches there are. */
    public synchronized int watches() {
        return watches.size();
    }

    /** All requests so far, as {@code METHOD target}. */
    public synchronized List<String> requests() {
        return List.copyOf(requests);
    }

    /** Bodies of all patches so far. */
    public synchronized List<String> patches() {
        return List.copyOf(patches);
    }

    /** Annotations of the peer list. */
    public synchronized Map<String, Object> annotations() {
        Map<String, Object> found = objects.get(CONFIG_MAPS, FakeObjects.key("kube-system", "weave-net"))
                .orElse(Map.of());
        return JsonTrees.object(JsonTrees.object(found, "metadata"), "annotations");
    }

    private void answer(HttpExchange exchange) throws IOException {
        String request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        byte[] body = exchange.getRequestBody().readAllBytes();
        answer(exchange, request, body);
    }

    /** The lock is held from accepting a watch until it is registered, so that a test that ends watches misses none. */
    private synchronized void answer(HttpExchange exchange, String request, byte[] body) throws IOException {
        requests.add(request);
        Optional<Fault> fault = faults.apply(request);
        String shown = exchange.getRequestHeaders().getFirst("Authorization");
        boolean known = token.isEmpty() || ("Bearer " + token).equals(shown);
        fault.ifPresent(this::delay);
        if (fault.isPresent() && fault.get().status() != Fault.OK) {
            fail(exchange, fault.get());
        } else if (!known) {
            reply(exchange, 401, status(401, "Unauthorized"));
        } else if (request.contains("watch=true")
                && paths.containsKey(exchange.getRequestURI().getPath())) {
            watch(exchange, fault.map(Fault::octets).orElse(Integer.MAX_VALUE));
        } else {
            resource(exchange, body, fault.map(Fault::octets).orElse(Integer.MAX_VALUE));
        }
    }

    /** Releases the lock meanwhile. */
    private synchronized void delay(Fault fault) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(fault.delayMillis());
        try {
            while (System.nanoTime() < end) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void fail(HttpExchange exchange, Fault fault) throws IOException {
        if (fault.status() == 0) {
            exchange.close();
            return;
        }
        if (!fault.retryAfter().isEmpty()) {
            exchange.getResponseHeaders().add("Retry-After", fault.retryAfter());
        }
        reply(exchange, fault.status(), status(fault.status(), "as the test wishes"));
    }

    private synchronized void resource(HttpExchange exchange, byte[] body, int octets) throws IOException {
        String path = exchange.getRequestURI().getPath().replaceAll("^/api/v1/namespaces/[^/]+/events", EVENTS);
        String list = paths.containsKey(path) ? path : path.replaceAll("/[^/]*(/status)?$", "");
        String resource = paths.getOrDefault(list, "");
        Matcher pod = POD.matcher(path);
        Matcher pods = PODS_OF_NAMESPACE.matcher(path);
        if (pod.matches()) {
            one(exchange, "pods", FakeObjects.key(pod.group(1), pod.group(2)), body);
        } else if (pods.matches()) {
            String selector = parameter(exchange, "labelSelector", "");
            reply(exchange, 200, Map.of("items", objects.labelled("pods", pods.group(1), selector)));
        } else if (!groups.getOrDefault(path, List.of()).isEmpty()) {
            reply(
                    exchange,
                    200,
                    Map.of(
                            "versions",
                            groups.get(path).stream()
                                    .map(each -> Map.of("version", each))
                                    .toList()));
        } else if (resource.isEmpty()
                || (resource.equals(SERVICE_CIDRS) && objects(resource).isEmpty())) {
            reply(exchange, 404, status(404, "not found"));
        } else if (!list.equals(path)) {
            String name = path.substring(list.length() + 1).replace("/status", "");
            one(exchange, resource, FakeObjects.key(list.contains("/kube-system/") ? "kube-system" : "", name), body);
        } else if (exchange.getRequestMethod().equals("POST")) {
            create(exchange, resource, Json.read(body));
        } else {
            list(exchange, resource, octets);
        }
    }

    private void create(HttpExchange exchange, String resource, Map<String, Object> object) throws IOException {
        Map<String, Object> metadata = JsonTrees.object(object, "metadata");
        String key = FakeObjects.key(JsonTrees.text(metadata, "namespace"), JsonTrees.text(metadata, "name"));
        if (objects.get(resource, key).isPresent()) {
            reply(exchange, 409, status(409, resource + " \"" + key + "\" already exists"));
        } else {
            put(resource, object);
            reply(exchange, 201, objects.get(resource, key).orElseThrow());
        }
    }

    private void one(HttpExchange exchange, String resource, String key, byte[] body) throws IOException {
        Optional<Map<String, Object>> present = objects.get(resource, key);
        if (present.isEmpty()) {
            reply(exchange, 404, status(404, resource + " \"" + key + "\" not found"));
            return;
        }
        String expected = body.length == 0 ? "" : version(Json.read(body));
        if ((exchange.getRequestMethod().equals("PUT") || !expected.isEmpty())
                && !expected.equals(version(present.get()))) {
            reply(exchange, 409, status(409, "the object has been modified"));
            return;
        }
        switch (exchange.getRequestMethod()) {
            case "DELETE" -> objects.delete(resource, key).ifPresent(this::tell);
            case "PATCH" -> {
                patches.add(new String(body, StandardCharsets.UTF_8));
                put(resource, patched(present.get(), Json.read(body)));
            }
            case "PUT" -> put(resource, Json.read(body));
            default -> {}
        }
        reply(exchange, 200, objects.get(resource, key).orElse(present.get()));
    }

    private static String version(Map<String, Object> object) {
        return JsonTrees.text(JsonTrees.object(object, "metadata"), "resourceVersion");
    }

    /** The object with the patch's conditions and data. */
    private static Map<String, Object> patched(Map<String, Object> object, Map<String, Object> patch) {
        Map<String, Object> status = new LinkedHashMap<>(JsonTrees.object(object, "status"));
        List<Map<String, Object>> conditions = new ArrayList<>(JsonTrees.objects(status, "conditions"));
        for (Map<String, Object> changed : JsonTrees.objects(JsonTrees.object(patch, "status"), "conditions")) {
            conditions.removeIf(each -> JsonTrees.text(each, "type").equals(JsonTrees.text(changed, "type")));
            conditions.add(changed);
        }
        status.put("conditions", conditions);
        Map<String, Object> patched = new LinkedHashMap<>(object);
        patched.put("status", status);
        if (patch.containsKey("data")) {
            Map<String, Object> data = new LinkedHashMap<>(JsonTrees.object(object, "data"));
            data.putAll(JsonTrees.object(patch, "data"));
            patched.put("data", data);
        }
        return patched;
    }

    private void list(HttpExchange exchange, String resource, int octets) throws IOException {
        int limit = Integer.parseInt(parameter(exchange, "limit", "1000"));
        Optional<Map<String, Object>> page = objects.list(resource, limit, parameter(exchange, "continue", ""));
        if (page.isPresent()) {
            reply(exchange, 200, page.get(), octets);
        } else {
            reply(exchange, 410, status(410, "The provided continue parameter is too old"));
        }
    }

    private static String parameter(HttpExchange exchange, String name, String otherwise) {
        for (String each : String.valueOf(exchange.getRequestURI().getQuery()).split("&", -1)) {
            if (each.startsWith(name + "=")) {
                return each.substring(name.length() + 1);
            }
        }
        return otherwise;
    }

    /** @throws IOException the watch is cut off: the server then closes the connection at once */
    private synchronized void watch(HttpExchange exchange, int octets) throws IOException {
        long version = Long.parseLong(parameter(exchange, "resourceVersion", "0"));
        long end = System.nanoTime() + 1_000_000_000L * Long.parseLong(parameter(exchange, "timeoutSeconds", "300"));
        String resource = paths.getOrDefault(exchange.getRequestURI().getPath(), "");
        exchange.sendResponseHeaders(200, 0);
        OutputStream out = exchange.getResponseBody();
        // The API server sends a watch's headers at once, but the JDK's server would wait for the first event.
        out.flush();
        int left = octets;
        Optional<List<FakeObjects.Change>> missed = objects.since(resource, version);
        Watch watch = new Watch(resource);
        missed.ifPresent(changes -> changes.forEach(change -> watch.events.add(change.event())));
        if (missed.isEmpty()) {
            watch.events.add(Map.of("type", "ERROR", "object", status(410, "too old resource version")));
            end = System.nanoTime();
        }
        watches.add(watch);
        try {
            do {
                while (!watch.events.isEmpty() && left > 0) {
                    left -= write(out, watch.events.remove(0), left);
                }
                if (left <= 0 || !watches.contains(watch)) {
                    throw new IOException("cut off");
                }
                wait(100);
            } while (System.nanoTime() < end);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            watches.remove(watch);
        }
        out.close();
    }

    private static int write(OutputStream out, Map<String, Object> event, int most) throws IOException {
        byte[] text = Json.write(event);
        byte[] line = Arrays.copyOf(text, text.length + 1);
        line[text.length] = '\n';
        out.write(line, 0, Math.min(line.length, most));
        out.flush();
        return line.length;
    }

    private static Map<String, Object> status(int code, String message) {
        return Map.of("kind", "Status", "status", "Failure", "code", code, "message", message);
    }

    private static void reply(HttpExchange exchange, int status, Map<String, Object> object) throws IOException {
        reply(exchange, status, object, Integer.MAX_VALUE);
    }

    private static void reply(HttpExchange exchange, int status, Map<String, Object> object, int most)
            throws IOException {
        byte[] text = Json.write(object);
        exchange.sendResponseHeaders(status, text.length);
        exchange.getResponseBody().write(text, 0, Math.min(text.length, most));
        exchange.getResponseBody().flush();
        exchange.close();
    }

    /** Takes no connections from now on. */
    public void refuse() {
        cutWatches();
        server.stop(0);
        threads.shutdownNow();
    }

    @Override
    public void close() {
        refuse();
    }
}
