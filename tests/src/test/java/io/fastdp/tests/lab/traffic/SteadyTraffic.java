package io.fastdp.tests.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.MoreExecutors;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A server with sound and with faulty ports, and a client that sends to them 50 times a second. */
public final class SteadyTraffic implements Closeable {
    /** The TCP and UDP port on which the server takes everything. */
    public static final int SOUND = 5001;

    /** The TCP and UDP port on which it neither accepts nor reads. */
    public static final int STUCK = 5002;

    /** The TCP port on which it listens only at 127.0.0.1. */
    public static final int LOOPBACK = 5003;

    private static final int MAX_OPEN_CONNECTIONS = 20;

    private final Lab lab;
    private final TestPod client;
    private final TestPod server;
    private final List<Closeable> sockets = new ArrayList<>();
    private final Queue<SocketChannel> connections = new ArrayDeque<>();
    private final List<Future<?>> tasks = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    private interface Step {
        void run() throws IOException;
    }

    public SteadyTraffic(Lab lab, TestPod client, TestPod server) throws IOException {
        this.lab = lab;
        this.client = client;
        this.server = server;
        open(server, ServerSocketChannel::open).bind(new InetSocketAddress(STUCK), 1);
        open(server, ServerSocketChannel::open).bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), LOOPBACK));
        open(server, DatagramChannel::open)
                .setOption(StandardSocketOptions.SO_RCVBUF, 1)
                .bind(new InetSocketAddress(STUCK));
        ServerSocketChannel listener = open(server, ServerSocketChannel::open).bind(new InetSocketAddress(SOUND), 1000);
        DatagramChannel receiver = open(server, DatagramChannel::open).bind(new InetSocketAddress(SOUND));
        ByteBuffer buffer = ByteBuffer.allocate(1);
        repeat(() -> {
            for (SocketChannel accepted = listener.accept(); accepted != null; accepted = listener.accept()) {
                accepted.close();
            }
            while (receiver.receive(buffer) != null) {
                buffer.clear();
            }
        });
    }

    /** Starts to open short connections. */
    public void connect(int port) {
        repeat(() -> {
            SocketChannel channel = lab.inside(client.toString(), SocketChannel::open);
            connections.add(channel);
            channel.configureBlocking(false);
            channel.connect(new InetSocketAddress(server.address(), port));
            if (connections.size() > MAX_OPEN_CONNECTIONS) {
                connections.remove().close();
            }
        });
    }

    /** Starts to send datagrams. */
    public void send(int port, int size) throws IOException {
        send(new InetSocketAddress(server.address(), port), size);
    }

    /** Starts to send datagrams to a group that the server joins. */
    public void multicast(InetAddress group, int port) throws IOException {
        DatagramChannel member = open(server, () -> DatagramChannel.open(StandardProtocolFamily.INET))
                .bind(new InetSocketAddress(port));
        String device = server.device();
        lab.inside(server.toString(), () -> member.join(group, NetworkInterface.getByName(device)));
        repeat(() -> member.receive(ByteBuffer.allocate(1)));
        send(new InetSocketAddress(group, port), 100);
    }

    /** Starts to send datagrams to any address. */
    public void send(InetSocketAddress target, int size) throws IOException {
        DatagramChannel sender = open(client, DatagramChannel::open);
        repeat(() -> sender.send(ByteBuffer.allocate(size), target));
    }

    private <C extends SelectableChannel> C open(TestPod pod, Callable<C> opener) throws IOException {
        C channel = lab.inside(pod.toString(), opener);
        sockets.add(channel);
        channel.configureBlocking(false);
        return channel;
    }

    private void repeat(Step step) {
        tasks.add(timer.scheduleWithFixedDelay(
                () -> {
                    try {
                        step.run();
                    } catch (IOException e) {
                        // The fault under test may refuse a packet at once. The next attempt follows.
                    }
                },
                0,
                20,
                TimeUnit.MILLISECONDS));
    }

    @Override
    public void close() throws IOException {
        boolean hasFailed = tasks.stream().anyMatch(Future::isDone);
        MoreExecutors.shutdownAndAwaitTermination(timer, Lab.COMMAND_LIMIT);
        for (Closeable socket : Iterables.<Closeable>concat(sockets, connections)) {
            socket.close();
        }
        assertThat(hasFailed).as("whether the traffic has ended early").isFalse();
    }
}
