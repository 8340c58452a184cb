package io.fastdp.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.concurrent.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Serves Docker's requests to list and inspect containers. Like Podman, it lists paused ones only on request. */
final class FakeDocker implements AutoCloseable {
    /** The state of each container, by its id. */
    final Map<String, String> states = new ConcurrentHashMap<>();

    /** The environment variable that all containers have. */
    volatile String variable = "TERM=dumb";

    /** The status and body of the response about the image that all containers have. */
    volatile String image = imageWith("TERM=dumb");

    private final Path socket;
    private final ServerSocketChannel server;

    FakeDocker(Path socket) throws IOException {
        this.socket = socket;
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        Threads.start("fake-docker", this::serve);
    }

    static String imageWith(String variable) {
        return "200 OK\r\n\r\n{\"Config\":{\"Env\":[\"%s\"]}}".formatted(variable);
    }

    private void serve() {
        while (server.isOpen()) {
            try (SocketChannel call = server.accept()) {
                String request = new BufferedReader(Channels.newReader(call, UTF_8)).readLine();
                call.write(UTF_8.encode("HTTP/1.0 " + respond(request.split(" ", -1)[1])));
            } catch (IOException e) {
                if (server.isOpen()) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private String respond(String path) {
        if (path.startsWith("/containers/json")) {
            return states.entrySet().stream()
                    .filter(each -> path.endsWith("all=true") || each.getValue().equals("running"))
                    .map(each -> "{\"Id\":\"%s\",\"State\":\"%s\"}".formatted(each.getKey(), each.getValue()))
                    .collect(Collectors.joining(",", "200 OK\r\n\r\n[", "]"));
        }
        if (path.equals("/images/sha256:1/json")) {
            return image;
        }
        String id = path.split("/", -1)[2];
        String state = states.get(id);
        return state == null
                ? "404 Not Found\r\n\r\n"
                : "200 OK\r\n\r\n{\"Id\":\"%s\",\"Image\":\"sha256:1\",\"State\":{\"Pid\":%d},\"Config\":{\"Env\":[\"%s\"]}}"
                        .formatted(id, state.equals("exited") ? 0 : 42, variable);
    }

    @Override
    public void close() throws IOException {
        // A thread that waits in accept keeps the socket open for a moment, and could still answer a request.
        Files.deleteIfExists(socket);
        server.close();
    }
}
