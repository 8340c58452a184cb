package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import com.google.common.net.InetAddresses;
import io.fastdp.netlink.packet.DatagramBatch;
import io.fastdp.netlink.packet.DatagramQueue;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.net.InetAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Traffic with few system calls, which are slow in user-mode Linux. One thread serves both ends. */
enum BulkTraffic {
    TCP("CPU time per KiB of TCP"),
    DATAGRAMS("CPU time per small datagram");

    private static final int BLOCK_BYTES = 256 * 1024;
    private static final int BUFFER_BYTES = 4 << 20;
    private static final int DATAGRAM_BYTES = 64;
    private static final int BURST = 64;
    private static final int PORT = 5000;

    private final String label;

    BulkTraffic(String label) {
        this.label = label;
    }

    /** Sends and receives once, and returns the number of KiB or of datagrams. */
    interface Step {
        double run() throws IOException;
    }

    String label() {
        return label;
    }

    Step open(Ends ends, Closer sockets) throws IOException {
        return this == TCP ? blocks(ends, sockets) : bursts(ends, sockets);
    }

    private static Step blocks(Ends ends, Closer sockets) throws IOException {
        ServerSocketChannel listener = sockets.register(Traffic.listen(ends));
        SocketChannel client = sockets.register(Traffic.connect(ends, listener));
        SocketChannel server = sockets.register(listener.accept());
        client.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
        ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES);
        return () -> {
            client.write(block.clear());
            block.flip();
            while (block.hasRemaining()) {
                assertThat(server.read(block)).isPositive();
            }
            return block.limit() / 1024.0;
        };
    }

    private static Step bursts(Ends ends, Closer sockets) throws IOException {
        UdpSocket client = sockets.register(bind(ends.client()));
        UdpSocket server = sockets.register(bind(ends.server()));
        DatagramBatch batch = new DatagramBatch(BURST);
        Step requests = burst(client, server, ends.server(), BURST, batch, sockets);
        // A reply keeps the flow established, as an acknowledgement of a protocol above UDP would.
        Step reply = burst(server, client, ends.client(), 1, batch, sockets);
        return () -> requests.run() + reply.run();
    }

    private static UdpSocket bind(TestPod pod) throws IOException {
        UdpSocket socket =
                Traffic.inside(pod, () -> UdpSocket.open(InetAddresses.forString(pod.address()), PORT, BUFFER_BYTES));
        socket.joins(false);
        return socket;
    }

    private static Step burst(
            UdpSocket from, UdpSocket to, TestPod receiver, int count, DatagramBatch batch, Closer sockets)
            throws IOException {
        PacketPoll poll = sockets.register(PacketPoll.open(to));
        InetAddress address = InetAddresses.forString(receiver.address());
        DatagramQueue queue = new DatagramQueue(count);
        return () -> {
            queue.clear();
            for (int i = 0; i < count; i++) {
                queue.add(
                        batch.memory(),
                        0,
                        DATAGRAM_BYTES,
                        InetSocketName.high(address),
                        InetSocketName.low(address),
                        PORT);
            }
            from.send(queue, UdpSocket.Fragmentation.FORBIDDEN);
            long deadline = System.nanoTime() + Lab.COMMAND_LIMIT.toNanos();
            for (int arrived = 0; arrived < count; arrived += batch.count()) {
                if (!to.receive(batch)) {
                    assertThat(deadline - System.nanoTime())
                            .as("time left for a lost datagram")
                            .isPositive();
                    poll.await(1000);
                }
            }
            return count;
        };
    }
}
