package io.fastdp.netlink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** A network namespace for one test, with only the loopback device. */
public final class TestNamespace implements Closeable {
    public static final InetAddress IPV4 = address("127.0.0.1");
    public static final InetAddress IPV6 = address("::1");

    private final NetworkNamespace namespace;

    private TestNamespace(NetworkNamespace namespace) {
        this.namespace = namespace;
    }

    /** Skips the test without root. */
    public static TestNamespace create() throws IOException {
        KernelAccess.requireRoot();
        TestNamespace host = new TestNamespace(NetworkNamespace.create());
        try (RouteNetlink route = RouteNetlink.open(host.kernel())) {
            route.links().setUp(route.links().get("lo").map(Link::index).orElseThrow());
        }
        return host;
    }

    public static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    public NetlinkKernel kernel() {
        return namespace.kernel();
    }

    /** Runs work on a thread inside the namespace, where it also sees the namespace's sysctls. */
    public <T> T call(Callable<T> work) throws IOException {
        return namespace.call(work);
    }

    /** The packet filter; skips the test if the kernel has none for both versions of IP. */
    public NftNetlink nftables() throws IOException {
        KernelFeature.NFTABLES.require();
        return NftNetlink.open(kernel());
    }

    /** Runs a program inside, waits for its end, and returns its output; skips the test if there is no such program. */
    public String run(String... command) throws IOException {
        Process process = start(command);
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", command) + ": " + output);
            }
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        return output;
    }

    private Process start(String... command) throws IOException {
        KernelAccess.require(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(directory -> Files.exists(Path.of(directory).resolve(command[0]))),
                "needs the program " + command[0]);
        return namespace.call(
                () -> new ProcessBuilder(command).redirectErrorStream(true).start());
    }

    /** A UDP socket of a port of this host. */
    public DatagramChannel udp(InetAddress address, int port) throws IOException {
        return namespace.call(() -> DatagramChannel.open().bind(new InetSocketAddress(address, port)));
    }

    /** Sends one datagram of 4 octets to a socket of this host itself; EPERM if it is dropped on its way out. */
    public void send(InetAddress address, int sourcePort, int destinationPort) throws IOException {
        try (DatagramChannel socket = udp(address, sourcePort);
                DatagramChannel receiver = udp(address, destinationPort)) { // otherwise the kernel answers with ICMP
            socket.send(ByteBuffer.allocate(4), receiver.getLocalAddress());
        }
    }

    /** Work that changes the packet filter. */
    public interface Change {
        void make() throws IOException;
    }

    /** Repeats a change while datagrams pass the loopback device without pause, and fails if one of them is lost. */
    public void repeatWithoutLoss(int times, Change change) throws IOException {
        AtomicBoolean hasEnded = new AtomicBoolean();
        try (DatagramChannel channel = udp(IPV4, 0);
                ExecutorService sender = Executors.newSingleThreadExecutor()) {
            DatagramSocket socket = channel.socket();
            socket.setSoTimeout(10_000);
            Future<?> traffic = sender.submit(() -> {
                while (!hasEnded.get()) {
                    DatagramPacket packet = new DatagramPacket(new byte[4], 4, socket.getLocalSocketAddress());
                    socket.send(packet);
                    socket.receive(packet);
                }
                return null;
            });
            try {
                for (int i = 0; i < times; i++) {
                    change.make();
                }
            } finally {
                hasEnded.set(true);
            }
            assertThatCode(traffic::get).as("a lost datagram").doesNotThrowAnyException();
        }
    }

    @Override
    public void close() {
        namespace.close();
    }
}
