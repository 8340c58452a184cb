package io.fastdp.dns;

import io.fastdp.ipam.address.Cidr;
import java.io.EOFException;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client that controls the standby DNS forwarder over a Unix socket. The forwarder runs in the helper process {@code
 * fastdp-docker}, and serves the DNS server's address while no agent runs. It takes over as soon as this client's
 * connection closes. {@code docker-shim/standby.c} describes the protocol.
 *
 * <p>Thread-safe. No method throws, and all methods do nothing on a host without {@code fastdp-docker}.
 */
public final class StandbyForwarderClient implements AutoCloseable {
    private static final Path SOCKET = Path.of("/run/fastdp/standby.sock");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String WITHDRAW = "withdraw";
    private static final Logger LOG = LoggerFactory.getLogger(StandbyForwarderClient.class);

    private final Path socket;
    private @Nullable SocketChannel connection;

    /** The last registration or withdrawal that was acknowledged on this connection. */
    private String acknowledged = "";

    StandbyForwarderClient() {
        this(SOCKET);
    }

    StandbyForwarderClient(Path socket) {
        this.socket = socket;
    }

    /** Makes the forwarder free the address permanently, on a node that will no longer run fastdp's DNS server. */
    public static void dismiss() {
        try (StandbyForwarderClient standby = new StandbyForwarderClient()) {
            standby.withdraw();
        }
    }

    /**
     * Connects unless a live connection exists. Called regularly, since {@code fastdp-docker} may start or restart at
     * any time.
     */
    synchronized void connect() {
        try {
            if (connection != null && connection.read(ByteBuffer.allocate(1)) != 0) {
                close();
            }
            if (connection == null && Files.exists(socket)) {
                connection = SocketChannel.open(StandardProtocolFamily.UNIX);
                connection.configureBlocking(false);
                connection.connect(UnixDomainSocketAddress.of(socket));
            }
        } catch (IOException e) {
            close();
        }
    }

    synchronized boolean isConnected() {
        return connection != null;
    }

    /**
     * Returns when the forwarder has closed its sockets. A port that is still in use then belongs to another program.
     */
    synchronized void release() {
        request("release");
    }

    /**
     * Registers the DNS server's listen address, and the settings that the forwarder needs to serve it. Idempotent.
     *
     * @param address a wildcard or IPv6 address withdraws the registration
     * @param clients the sources whose queries are forwarded
     */
    synchronized void register(InetSocketAddress address, String domain, Path resolvConf, List<Cidr> clients) {
        if (!(address.getAddress() instanceof Inet4Address host) || host.isAnyLocalAddress()) {
            withdraw();
            return;
        }
        String sources = clients.stream().map(Cidr::toString).collect(Collectors.joining(","));
        update("register " + host.getHostAddress() + " " + address.getPort() + " " + domain + " " + sources + ", "
                + resolvConf.toAbsolutePath());
    }

    /** Makes the forwarder close its sockets and forget the address. Idempotent. */
    synchronized void withdraw() {
        update(WITHDRAW);
    }

    private void update(String line) {
        connect();
        if (!line.equals(acknowledged) && request(line)) {
            acknowledged = line;
        }
    }

    /** Whether the request was acknowledged. */
    private boolean request(String line) {
        connect();
        SocketChannel channel = connection;
        if (channel == null) {
            return false;
        }
        try (Selector selector = Selector.open()) {
            channel.register(selector, SelectionKey.OP_READ);
            channel.write(StandardCharsets.UTF_8.encode(line + "\n"));
            selector.select(TIMEOUT.toMillis());
            if (channel.read(ByteBuffer.allocate(1)) != 1) {
                throw new EOFException("no acknowledgement");
            }
            return true;
        } catch (IOException e) {
            LOG.debug("fastdp-docker did not acknowledge the request '{}': {}", line, e.getMessage());
            close();
            return false;
        }
    }

    /** Hands the registered address to the forwarder. The name server must have closed its sockets. */
    @Override
    public synchronized void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (IOException e) {
            LOG.debug("Closing the connection to fastdp-docker failed", e);
        }
        connection = null;
        acknowledged = "";
    }
}
