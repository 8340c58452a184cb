package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses real sockets on the loopback device. */
class SocketOwnerTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientBelongsToItsUserUntilItIsClosed(boolean dualStack) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress to = (InetSocketAddress) server.getLocalSocketAddress();
            InetSocketAddress from;
            try (SocketChannel client =
                    dualStack ? SocketChannel.open() : SocketChannel.open(StandardProtocolFamily.INET)) {
                client.connect(to);
                from = (InetSocketAddress) client.getLocalAddress();

                assertThat(SocketOwner.of(from, to))
                        .hasValue((Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
                assertThat(SocketOwner.of(new InetSocketAddress("192.0.2.1", from.getPort()), to))
                        .isEmpty();
            }

            assertThat(SocketOwner.of(from, to)).isEmpty();
        }
    }
}
