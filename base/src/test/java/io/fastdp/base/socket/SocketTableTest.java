package io.fastdp.base.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketTableTest {
    private static List<SocketTable.Entry> boundTo(SocketTable table, SocketAddress local) throws IOException {
        return table.read(
                SocketTable.CURRENT, all -> all.filter(each -> each.local().equals(local)));
    }

    @Test
    void aListenerIsListedWithItsWaitingConnection() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
                Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
            assertThat(boundTo(SocketTable.TCP, server.getLocalSocketAddress()))
                    .anyMatch(each -> each.isListening() && !each.isConnected() && each.isOpen())
                    .anyMatch(each -> each.isConnected() && each.remote().equals(client.getLocalSocketAddress()));
        }
    }

    @Test
    void aUdpSocketIsListedWithItsOwnerQueueAndDrops(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("udp"), """
                   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops
                 1234: 00000000:C350 00000000:0000 07 00000000:00000300 00:00000000 00000000  1000        0 4711 2 0000000000000000 17
                """);

        assertThat(SocketTable.UDP.read(
                        directory,
                        all -> all.map(
                                each -> List.of((long) each.localPort(), each.uid(), each.queued(), each.udpDrops()))))
                .containsExactly(List.of(50_000L, 1000L, 768L, 17L));
    }
}
