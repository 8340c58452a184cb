package io.fastdp.mesh.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NettyTransportTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * Two listening sockets become readable in one iteration of the loop, and the transport is closed while the loop
     * handles the first. Netty logs a warning for an accepted connection that it cannot register.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void connectionThatArrivesDuringShutdownIsStillRegistered(boolean portable) throws IOException {
        BlockingAcceptor acceptor = new BlockingAcceptor();
        try (NettyTransport transport = portable ? NettyTransport.openPortable() : NettyTransport.open();
                Socket first = new Socket();
                Socket second = new Socket()) {
            InetSocketAddress firstPort = transport.listen(ANY_PORT, acceptor);
            InetSocketAddress secondPort = transport.listen(ANY_PORT, acceptor);
            CompletableFuture<Void> connected = block(transport.scheduler());
            first.connect(firstPort);
            second.connect(secondPort);
            connected.complete(null);
            await().atMost(TIMEOUT).until(() -> !acceptor.accepted.isEmpty());

            Thread closing = new Thread(transport::close);
            closing.start();
            await().atMost(TIMEOUT).until(() -> closing.getState() == Thread.State.TIMED_WAITING || !closing.isAlive());
            acceptor.resume.complete(null);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(acceptor.accepted).hasSize(2));
        }
    }

    @Test
    @Tag("slow")
    void closeWaitsSeveralSecondsForABusyLoopAndThenReturns() {
        NettyTransport transport = NettyTransport.open();
        CompletableFuture<Void> resume = block(transport.scheduler());
        long start = System.nanoTime();

        transport.close();

        Duration waited = Duration.ofNanos(System.nanoTime() - start);
        resume.complete(null);
        assertThat(waited).isGreaterThan(Duration.ofSeconds(3));
    }

    /** Blocks the loop until the caller completes the result. */
    private static CompletableFuture<Void> block(MeshScheduler loop) {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> resume = new CompletableFuture<>();
        loop.execute(() -> {
            blocked.complete(null);
            resume.join();
        });
        blocked.join();
        return resume;
    }

    private static final class BlockingAcceptor implements MeshTransport.Acceptor {
        private final List<ByteStream> accepted = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Void> resume = new CompletableFuture<>();

        @Override
        public void onAccepted(ByteStream stream) {
            accepted.add(stream);
            resume.join();
        }

        @Override
        public void onListenFailed(String text) {}
    }
}
