package io.fastdp.tests.lab.policy;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends datagrams between two pods continuously, each from a new source port, so that conntrack sees each as a new
 * connection.
 */
public final class NewConnectionStream implements Closeable {
    private static final Duration PAUSE = Duration.ofMillis(5);

    private final NetworkNamespace source;
    private final NetworkNamespace destination;
    private final DatagramChannel receiver;
    private final Thread thread;
    private final String ends;
    private final AtomicInteger tried = new AtomicInteger();
    private final Set<Integer> arrived = new HashSet<>();
    private volatile boolean isOver;

    /** Starts sending to {@code port}, which no other stream may use. */
    public NewConnectionStream(TestPod from, TestPod to, int port) throws IOException {
        this(from, to, new InetSocketAddress(to.address(), port));
    }

    /** Starts sending to a target that may be a broadcast address, or a group that the receiver then joins. */
    public NewConnectionStream(TestPod from, TestPod to, InetSocketAddress target) throws IOException {
        ends = from + " to " + to + " at " + target;
        source = NetworkNamespace.ofPath(from.namespace());
        destination = NetworkNamespace.ofPath(to.namespace());
        receiver = destination.call(() -> DatagramChannel.open().bind(new InetSocketAddress(target.getPort())));
        receiver.configureBlocking(false);
        if (target.getAddress().isMulticastAddress()) {
            String device = to.device();
            destination.call(() -> receiver.join(target.getAddress(), NetworkInterface.getByName(device)));
        }
        thread = new Thread(() -> run(target), "new-connections");
        thread.setDaemon(true);
        thread.start();
    }

    private void run(InetSocketAddress target) {
        try {
            source.call(() -> {
                while (!isOver) {
                    try (DatagramChannel socket = DatagramChannel.open()) {
                        socket.setOption(StandardSocketOptions.SO_BROADCAST, true);
                        socket.send(ByteBuffer.allocate(Integer.BYTES).putInt(0, tried.get()), target);
                    }
                    tried.incrementAndGet();
                    Await.pause(PAUSE);
                    receive();
                }
                return true;
            });
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void receive() throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES);
        while (receiver.receive(buffer.clear()) != null) {
            arrived.add(buffer.getInt(0));
        }
    }

    /** Waits until so many more were tried. */
    public void awaitMore(int count) {
        int wanted = tried.get() + count;
        Await.until(count + " datagrams", Lab.COMMAND_LIMIT, () -> tried + " sent", () -> tried.get() >= wanted);
    }

    /** Its ends, and after {@link #end} the numbers of the first datagrams that arrived. */
    @Override
    public String toString() {
        return ends + ": " + arrived.stream().sorted().limit(10).toList() + " of " + tried;
    }

    /** How many were sent. */
    public int tried() {
        return tried.get();
    }

    /** Ends it; how many arrived: on one host a datagram is there when it has been sent. */
    public int end() throws IOException, InterruptedException {
        isOver = true;
        thread.join();
        receive();
        return arrived.size();
    }

    @Override
    public void close() throws IOException {
        isOver = true;
        receiver.close();
        source.close();
        destination.close();
    }
}
