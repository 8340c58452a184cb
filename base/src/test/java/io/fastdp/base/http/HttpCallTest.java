package io.fastdp.base.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.concurrent.Threads;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class HttpCallTest {
    private static final HttpCall.Request REQUEST = new HttpCall.Request("POST", "/a?b", List.of("Host: test"), "é");
    private static final String ENCODED = "POST /a?b HTTP/1.0\r\nHost: test\r\nContent-Length: 2\r\n\r\né";
    private static final Optional<Duration> NO_TIMEOUT = Optional.empty();

    private ServerSocketChannel server;

    @BeforeEach
    void listen(@TempDir Path folder) throws IOException {
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(folder.resolve("s")));
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    /** Serves one request and returns it. Unless it hangs up, it keeps the connection until the client closes it. */
    private FutureTask<String> serve(String response, boolean hangUp) {
        FutureTask<String> task = new FutureTask<>(() -> {
            try (SocketChannel client = server.accept()) {
                byte[] request = Channels.newInputStream(client).readNBytes(ENCODED.getBytes(UTF_8).length);
                client.write(UTF_8.encode(response));
                if (!hangUp) {
                    Channels.newInputStream(client).readAllBytes();
                }
                return new String(request, UTF_8);
            }
        });
        Threads.start("test-server", task);
        return task;
    }

    private HttpCall send(Optional<Duration> timeout) throws IOException {
        return HttpCall.send(server.getLocalAddress(), REQUEST, timeout);
    }

    @Test
    void aRequestOverTcpReturnsStatusAndBody() throws Exception {
        server.close();
        server = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        FutureTask<String> request = serve("HTTP/1.1 404 Not Found\r\nA: b\r\n\r\n one\r\n\r\ntwo\n", true);

        try (HttpCall call = send(NO_TIMEOUT)) {
            assertThat(call.status()).isEqualTo(404);
            assertThat(call.readBody(100)).isEqualTo(" one\r\n\r\ntwo\n");
        }
        assertThat(request.get()).isEqualTo(ENCODED);
    }

    @Test
    void linesAreReadWhileTheConnectionStaysOpen() throws Exception {
        FutureTask<String> request = serve("HTTP/1.0 200 OK\r\n\r\nfirst\nsecond\n", false);

        try (HttpCall call = send(NO_TIMEOUT)) {
            assertThat(List.of(call.readLine(), call.readLine())).containsExactly("first", "second");
        }
        assertThat(request.get()).isEqualTo(ENCODED);
    }

    @Test
    void aSilentServerTimesOut() {
        assertThatThrownBy(() -> send(Optional.of(Duration.ofMillis(50)))).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void theTimeoutCoversTheBody() {
        var _ = serve("HTTP/1.0 200 OK\r\n\r\npartial", false);

        assertThatThrownBy(() -> send(Optional.of(Duration.ofMillis(300))).readBody(100))
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void aHangUpAndAnotherProtocolAreDistinguished() {
        var _ = serve("", true);
        assertThatThrownBy(() -> send(NO_TIMEOUT)).isInstanceOf(EOFException.class);

        var unusedToo = serve("SSH-2.0-test\r\n", true);
        assertThatThrownBy(() -> send(NO_TIMEOUT)).isInstanceOf(ProtocolException.class);
    }
}
