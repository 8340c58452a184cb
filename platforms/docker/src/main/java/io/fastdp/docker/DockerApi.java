package io.fastdp.docker;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.http.HttpCall;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord.Capitalized;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A client for the Docker Engine API on its Unix socket. Docker and Podman omit what does not apply, or send
 * {@code null}, so such members read as empty. Stateless; all methods block.
 */
public final class DockerApi {
    /** Long, because Docker blocks the inspection of a container while it starts. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_BODY = 32 << 20;
    private static final String CLOSED = "Docker closed the connection";
    private static final String EVENTS = "/events?filters="
            + URLEncoder.encode(
                    "{\"type\":[\"container\",\"network\"],\"event\":[\"create\",\"start\",\"die\",\"destroy\",\"remove\",\"rename\",\"connect\",\"disconnect\"]}",
                    StandardCharsets.UTF_8);

    private final Path socket;
    private final Duration timeout;

    public DockerApi(Path socket) {
        this(socket, DEFAULT_TIMEOUT);
    }

    public DockerApi(Path socket, Duration timeout) {
        this.socket = socket;
        this.timeout = timeout;
    }

    /** Inspects the container with this name or id; empty if there is none. */
    public Optional<ContainerInfo> container(String reference) throws IOException {
        String escaped = URLEncoder.encode(reference, StandardCharsets.UTF_8);
        return object("/containers/" + escaped + "/json", ContainerInfo.class);
    }

    /** Inspects the image with this id; empty if there is none. */
    Optional<ContainerInfo.Image> image(String id) throws IOException {
        return object("/images/" + id + "/json", ContainerInfo.Image.class);
    }

    /** Podman leaves paused containers out of this list. */
    public List<ContainerInfo.Summary> runningContainers() throws IOException {
        return list("/containers/json", ContainerInfo.Summary.class);
    }

    List<ContainerInfo.Summary> allContainers() throws IOException {
        return list("/containers/json?all=true", ContainerInfo.Summary.class);
    }

    void start(String containerId) throws IOException {
        request("POST", "/containers/" + containerId + "/start");
    }

    public List<DockerNetwork> networks() throws IOException {
        return list("/networks", DockerNetwork.class);
    }

    /** The endpoints on the networks of fastdp's plugin. They exist before their containers run, and a little longer. */
    public List<NamedEndpoint> ourEndpoints() throws IOException {
        List<NamedEndpoint> all = new ArrayList<>();
        for (DockerNetwork network : networks()) {
            if (network.isOurs()) {
                object("/networks/" + network.id(), Members.class)
                        .ifPresent(found -> all.addAll(found.containers().values()));
            }
        }
        return all;
    }

    /** An endpoint has the name of its container. */
    public record NamedEndpoint(@JsonProperty("EndpointID") String id, String name) implements Capitalized {}

    record Members(Map<String, NamedEndpoint> containers) implements Capitalized {}

    /** Whether the network exists and uses fastdp's plugin. */
    boolean isOurNetwork(String id) throws IOException {
        return object("/networks/" + id, DockerNetwork.class)
                .filter(DockerNetwork::isOurs)
                .isPresent();
    }

    private <T> Optional<T> object(String path, Class<T> type) throws IOException {
        Optional<String> body = request("GET", path);
        return body.isPresent() ? Optional.of(JsonField.parse(body.get()).asLenient(type)) : Optional.empty();
    }

    private <T> List<T> list(String path, Class<T> type) throws IOException {
        String body = request("GET", path).orElseThrow(() -> new IOException("Docker returned 404 for " + path));
        return JsonField.root(Json.readStrict(body)).asLenientList(type);
    }

    private Optional<String> request(String method, String path) throws IOException {
        try (HttpCall call = send(method, path, Optional.of(timeout))) {
            String body = call.readBody(MAX_BODY);
            if (call.status() >= 400 && call.status() != 404) {
                throw new IOException("Docker rejected " + method + " " + path + ": " + body.strip());
            }
            return call.status() == 404 ? Optional.empty() : Optional.of(body);
        } catch (SocketTimeoutException e) {
            throw new IOException("Docker did not respond to " + path + " within " + timeout.toSeconds() + " s", e);
        }
    }

    /** Opens the stream of the events of containers and networks, without a timeout. */
    EventStream events() throws IOException {
        HttpCall call = send("GET", EVENTS, Optional.empty());
        if (call.status() != 200) {
            call.close();
            throw new IOException("Docker rejected " + EVENTS + " with status " + call.status());
        }
        return new EventStream(call);
    }

    private HttpCall send(String method, String path, Optional<Duration> limit) throws IOException {
        HttpCall.Request request = new HttpCall.Request(method, path, List.of("Host: docker"), "");
        try {
            return HttpCall.send(UnixDomainSocketAddress.of(socket), request, limit);
        } catch (ProtocolException e) {
            throw new IOException("the server on " + socket + " is not Docker", e);
        } catch (EOFException e) {
            throw new EOFException(CLOSED);
        }
    }

    /** Something that happened to a container or a network, which is the actor. */
    record Event(String type, String action, Actor actor) implements Capitalized {}

    record Actor(@JsonProperty("ID") String id, Map<String, String> attributes) implements Capitalized {}

    /** A streamed response with one event on each line. */
    record EventStream(HttpCall call) implements Closeable {
        /**
         * Blocks until the next object arrives or the thread is interrupted.
         *
         * @throws EOFException if Docker has closed the stream
         */
        Event next() throws IOException {
            try {
                return JsonField.parse(call.readLine()).asLenient(Event.class);
            } catch (EOFException e) {
                throw new EOFException(CLOSED);
            }
        }

        @Override
        public void close() {
            call.close();
        }
    }
}
