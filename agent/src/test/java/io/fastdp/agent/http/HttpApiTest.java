package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpApiTest {
    private static final ListenAddress ANY_PORT = new ListenAddress.Tcp("127.0.0.1", 0);
    private static final String REQUEST = "GET /status/targets HTTP/1.0\r\n\r\n";

    private final FakeAgentControl agent = new FakeAgentControl();

    @TempDir
    Path directory;

    @Test
    void eachListenerServesItsOwnPages() throws IOException {
        LaunchConfig.Listeners options = new LaunchConfig.Listeners(
                Optional.of(ANY_PORT), Optional.of(ANY_PORT), Optional.of(ANY_PORT), Optional.empty(), false, Set.of());

        try (HttpApi api = HttpApi.open(options, agent, WebPageFindings.NodeCheck.NONE)) {
            assertThat(ask(api, ListenerRole.CONTROL)).startsWith("HTTP/1.1 200 ");
            assertThat(ask(api, ListenerRole.STATUS)).startsWith("HTTP/1.1 200 ");
            assertThat(ask(api, ListenerRole.METRICS)).startsWith("HTTP/1.1 404 ");
        }
    }

    @Test
    void metricsAreServedOnOneMorePortWhileThatIsWanted() throws IOException {
        LaunchConfig.Listeners options = new LaunchConfig.Listeners(
                Optional.empty(), Optional.empty(), Optional.of(ANY_PORT), Optional.empty(), false, Set.of());
        int free;
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            free = probe.getLocalPort();
        }
        try (HttpApi api = HttpApi.open(options, agent, WebPageFindings.NodeCheck.NONE);
                HttpApi without = HttpApi.open(listener(ANY_PORT), agent, WebPageFindings.NodeCheck.NONE)) {
            try (Closeable served = api.serveMetrics(free)) {
                assertThat(served).isNotNull();
                new Socket(InetAddress.getLoopbackAddress(), free).close();
                assertThatThrownBy(() -> api.serveMetrics(free)).hasMessageContaining("address already in use");
            }
            assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), free))
                    .isInstanceOf(ConnectException.class);

            without.serveMetrics(free).close();
            assertThat(ask(api, ListenerRole.METRICS)).startsWith("HTTP/1.1 404 ");
        }
    }

    @Test
    void anAddressInUseIsOneClearLineAndNothingStaysOpen() throws IOException {
        try (HttpApi first = HttpApi.open(listener(ANY_PORT), agent, WebPageFindings.NodeCheck.NONE)) {
            ListenAddress taken = new ListenAddress.Tcp("127.0.0.1", port(first, ListenerRole.CONTROL));
            LaunchConfig.Listeners options = new LaunchConfig.Listeners(
                    Optional.of(ANY_PORT), Optional.of(taken), Optional.empty(), Optional.empty(), false, Set.of());

            assertThatThrownBy(() -> HttpApi.open(options, agent, WebPageFindings.NodeCheck.NONE))
                    .isInstanceOf(IOException.class)
                    .hasMessage(
                            "Unable to create status listener socket: listen on " + taken
                                    + ": address already in use (is another agent running? 'ss -ltnp' shows which process uses it)");
        }
    }

    @Test
    void aUnixSocketIsServedToItsOwnerAndRemoved() throws IOException {
        Path path = directory.resolve("api.sock");

        try (HttpApi api =
                HttpApi.open(listener(new ListenAddress.UnixSocket(path)), agent, WebPageFindings.NodeCheck.NONE)) {
            assertThat(api.address(ListenerRole.CONTROL)).isPresent();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .isEqualTo("rw-------");
            assertThat(ask(path)).startsWith("HTTP/1.1 200 ");
        }

        assertThat(path).doesNotExist();
    }

    @Test
    void aStaleSocketIsReplacedAndALiveOneIsNot() throws IOException {
        Path path = directory.resolve("api.sock");
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(path));
        }
        LaunchConfig.Listeners options = listener(new ListenAddress.UnixSocket(path));

        try (HttpApi api = HttpApi.open(options, agent, WebPageFindings.NodeCheck.NONE)) {
            assertThat(api.address(ListenerRole.CONTROL)).isPresent();
            assertThat(ask(path)).startsWith("HTTP/1.1 200 ");
            assertThatThrownBy(() -> HttpApi.open(options, agent, WebPageFindings.NodeCheck.NONE))
                    .hasMessage("Unable to create http listener socket: listen on " + path + ": already in use");
            assertThat(ask(path)).startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void anOrdinaryFileIsNeverRemoved() throws IOException {
        Path path = Files.writeString(directory.resolve("precious"), "data");

        assertThatThrownBy(() -> HttpApi.open(
                        listener(new ListenAddress.UnixSocket(path)), agent, WebPageFindings.NodeCheck.NONE))
                .hasMessageEndingWith("precious: exists and is no socket");
        assertThat(path).hasContent("data");
    }

    @Test
    void thePortableTransportServesToo() throws IOException {
        ApiRouter router = ApiFixtures.router(agent);
        Path path = directory.resolve("portable.sock");

        try (HttpListeners listeners = new HttpListeners(router, false)) {
            InetSocketAddress tcp = (InetSocketAddress) listeners.bind(ListenerRole.CONTROL, ANY_PORT);
            listeners.bind(ListenerRole.CONTROL, new ListenAddress.UnixSocket(path));

            assertThat(ask(tcp.getPort())).startsWith("HTTP/1.1 200 ");
            assertThat(ask(path)).startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void closingTwiceIsHarmless() throws IOException {
        HttpApi api = HttpApi.open(listener(ANY_PORT), agent, WebPageFindings.NodeCheck.NONE);
        int port = port(api, ListenerRole.CONTROL);

        api.close();
        api.close();

        assertThatThrownBy(() -> ask(port)).isInstanceOf(IOException.class);
    }

    private static LaunchConfig.Listeners listener(ListenAddress control) {
        return new LaunchConfig.Listeners(
                Optional.of(control), Optional.empty(), Optional.empty(), Optional.empty(), false, Set.of());
    }

    private static int port(HttpApi api, ListenerRole surface) {
        return ((InetSocketAddress) api.address(surface).orElseThrow()).getPort();
    }

    private static String ask(HttpApi api, ListenerRole surface) throws IOException {
        return ask(port(api, surface));
    }

    private static String ask(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(REQUEST.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String ask(Path path) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            Channels.newOutputStream(channel).write(REQUEST.getBytes(StandardCharsets.US_ASCII));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
