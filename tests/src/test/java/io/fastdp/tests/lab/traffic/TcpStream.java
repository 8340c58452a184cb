package io.fastdp.tests.lab.traffic;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One TCP connection that keeps sending full-size segments, which its server echoes, until it is closed. */
public final class TcpStream implements AutoCloseable {
    private static final int BLOCK = 8192;
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final List<TestPod> ends;
    private final Socket client;
    private final Socket server;
    private final AtomicLong echoedBlocks = new AtomicLong();
    private volatile IOException failure;

    private TcpStream(List<TestPod> ends, Socket client, Socket server) {
        this.ends = ends;
        this.client = client;
        this.server = server;
    }

    /** Connects one pod to the address of the other. */
    public static TcpStream open(Lab lab, TestPod from, TestPod to) {
        return open(lab, from, to, new InetSocketAddress(to.address(), SimulatedKubeProxy.TARGET));
    }

    /** Connects a pod to the backend of a Service, by the Service's address. */
    public static TcpStream open(Lab lab, TestPod from, Service service) {
        return open(lab, from, service.pod(), new InetSocketAddress(service.address(), SimulatedKubeProxy.PORT));
    }

    private static TcpStream open(Lab lab, TestPod from, TestPod to, InetSocketAddress dialled) {
        int limit = (int) Lab.COMMAND_LIMIT.toMillis();
        try (ServerSocket listener = lab.inside(to.toString(), () -> new ServerSocket(SimulatedKubeProxy.TARGET))) {
            listener.setSoTimeout(limit);
            Socket client = lab.inside(from.toString(), () -> {
                Socket socket = new Socket();
                socket.setKeepAlive(true);
                socket.connect(dialled, limit);
                return socket;
            });
            TcpStream stream = new TcpStream(List.of(from, to), client, listener.accept());
            Thread thread = new Thread(stream::run, "tcp-stream");
            thread.setDaemon(true);
            thread.start();
            return stream;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void run() {
        try {
            while (true) {
                pass(client, server);
                pass(server, client);
                echoedBlocks.incrementAndGet();
                Await.pause(PAUSE);
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    /** A block fits into the send buffer, so one thread can serve both ends. */
    private static void pass(Socket from, Socket to) throws IOException {
        from.getOutputStream().write(new byte[BLOCK]);
        if (to.getInputStream().readNBytes(BLOCK).length < BLOCK) {
            throw new IOException("the connection was closed");
        }
    }

    /** The client's address as the server sees it. */
    public String clientAddress() {
        return server.getInetAddress().getHostAddress();
    }

    /** Waits until some more blocks have been echoed. It fails if the connection is broken. */
    public void awaitProgress(Supplier<String> describe) {
        long wanted = echoedBlocks.get() + 3;
        Await.until("progress of the TCP stream", Lab.COMMAND_LIMIT, () -> sockets() + describe.get(), () -> {
            if (failure != null) {
                throw new AssertionError("the TCP stream is broken: " + describe.get(), failure);
            }
            return echoedBlocks.get() >= wanted;
        });
    }

    /** The queues, timers and neighbours of both ends, which show the direction that has stalled. */
    private String sockets() {
        return ends.stream()
                .map(end -> end + ":\n"
                        + end.run("ss", "-tino", "sport = :%d or dport = :%1$d".formatted(client.getLocalPort()))
                                .output()
                        + end.run("ip", "neigh").output())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** Resets the connection, so that no packet of it follows. */
    @Override
    public void close() {
        try (client;
                server) {
            client.setSoLinger(true, 0);
            server.setSoLinger(true, 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
