package io.fastdp.agent.http;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.config.ListenAddress;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listening sockets of the HTTP API and their event loop thread. Buffers are not pooled, because requests come only
 * a few times a minute and a pool would dominate the memory use. Thread-safe.
 */
final class HttpListeners implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpListeners.class);
    private static final int BACKLOG = 64;
    private static final long CLOSE_MILLIS = 1000;
    /** Delay before the first run of a periodic task: after the agent has started, but within its CDS training run. */
    private static final Duration INITIAL_DELAY = Duration.ofSeconds(1);

    private static final String OWNER_ONLY = "rw-------";

    private static final int SOL_SOCKET = 1;

    /** Of asm-generic/socket.h, since Linux 5.0. Its value is 0 for a socket that is not bound to a device. */
    private static final ChannelOption<Integer> SO_BINDTOIFINDEX =
            new IntegerUnixChannelOption("SO_BINDTOIFINDEX", SOL_SOCKET, 62);

    private static final int LOOPBACK_IFINDEX = 1;

    private final EventLoopGroup group;
    private final boolean epoll;
    private final ChannelGroup clients = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final List<Channel> servers = new CopyOnWriteArrayList<>();
    private final List<Path> sockets = new CopyOnWriteArrayList<>();
    private final ApiRouter router;
    private volatile boolean controlBoundToLoopback;

    /** Starts the event loop, with epoll or with the portable transport of the JDK. */
    HttpListeners(ApiRouter router, boolean epoll) {
        this.epoll = epoll;
        this.group = new MultiThreadIoEventLoopGroup(
                1, Threads.named("fastdp-http"), epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        this.router = router;
    }

    SocketAddress bind(ListenerRole surface, ListenAddress address) throws IOException {
        if (address instanceof ListenAddress.UnixSocket socket) {
            return bindSocket(surface, socket);
        }
        ListenAddress.Tcp tcp = (ListenAddress.Tcp) address;
        InetSocketAddress local = tcp.host().isEmpty()
                ? new InetSocketAddress(tcp.port())
                : new InetSocketAddress(tcp.host(), tcp.port());
        if (local.isUnresolved()) {
            throw failure(surface, address, "no such host");
        }
        if (epoll && surface == ListenerRole.CONTROL && local.getAddress().isLoopbackAddress()) {
            return bind(surface, address, local, this::openOnLoopbackDevice);
        }
        return bind(surface, address, local, epoll ? EpollServerSocketChannel::new : NioServerSocketChannel::new);
    }

    /**
     * With the sysctl {@code route_localnet}, which kube-proxy sets, hosts on the link can reach a socket on 127.0.0.1.
     * They cannot reach one that is bound to the loopback device. A socket that is already bound to a VRF stays so.
     */
    private ServerChannel openOnLoopbackDevice() {
        ServerChannel channel = new EpollServerSocketChannel();
        try {
            controlBoundToLoopback = channel.config().getOption(SO_BINDTOIFINDEX) == 0
                    && channel.config().setOption(SO_BINDTOIFINDEX, LOOPBACK_IFINDEX);
        } catch (ChannelException e) {
            LOG.debug("Unable to bind the control API to the loopback device; it needs a firewall rule", e);
        }
        return channel;
    }

    boolean isControlBoundToLoopback() {
        return controlBoundToLoopback;
    }

    private SocketAddress bindSocket(ListenerRole surface, ListenAddress.UnixSocket address) throws IOException {
        Path path = address.path();
        removeStale(surface, path);
        SocketAddress bound = epoll
                ? bind(surface, address, new DomainSocketAddress(path.toFile()), EpollServerDomainSocketChannel::new)
                : bind(surface, address, UnixDomainSocketAddress.of(path), NioServerDomainSocketChannel::new);
        sockets.add(path);
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(OWNER_ONLY));
        return bound;
    }

    /** A socket file that a killed agent left behind does not prevent binding; one in use, or any other file, does. */
    private static void removeStale(ListenerRole surface, Path path) throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        if (Files.isRegularFile(path) || Files.isDirectory(path)) {
            throw failure(surface, path, "exists and is no socket");
        }
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            throw failure(surface, path, probe.isConnected() ? "already in use" : "not usable");
        } catch (ConnectException e) {
            Files.delete(path);
        }
    }

    private SocketAddress bind(
            ListenerRole surface, ListenAddress address, SocketAddress local, ChannelFactory<ServerChannel> factory)
            throws IOException {
        ServerBootstrap server = new ServerBootstrap()
                .group(group)
                .channelFactory(factory)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
                .childHandler(new HttpConnection.Pipeline(surface, router, clients));
        if (!(address instanceof ListenAddress.UnixSocket)) {
            server.option(ChannelOption.SO_REUSEADDR, true);
        }
        ChannelFuture bound = server.bind(local).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw failure(surface, address, reason(bound.cause()));
        }
        servers.add(bound.channel());
        return bound.channel().localAddress();
    }

    /** Runs a task periodically on the HTTP thread. A failure does not cancel later runs. */
    @SuppressWarnings("FutureReturnValueIgnored") // ends with the thread
    void every(Duration period, Runnable work) {
        group.scheduleAtFixedRate(
                () -> {
                    try {
                        work.run();
                    } catch (RuntimeException e) {
                        LOG.debug("Periodic task failed; retrying in {} s", period.toSeconds(), e);
                    }
                },
                INITIAL_DELAY.toMillis(),
                period.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Stops listening at an address that {@link #bind} gave. */
    void release(SocketAddress bound) {
        servers.removeIf(
                server -> bound.equals(server.localAddress()) && server.close().awaitUninterruptibly(CLOSE_MILLIS));
    }

    private static IOException failure(ListenerRole surface, Object address, String reason) {
        return new IOException(
                "Unable to create " + surface.label() + " listener socket: listen on " + address + ": " + reason);
    }

    /** The kernel's error text without netty's prefix. */
    private static String reason(Throwable cause) {
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        int words = message.lastIndexOf("): ");
        String reason = words < 0 ? message : message.substring(words + 3);
        return reason.contains("already in use")
                ? "address already in use (is another agent running? 'ss -ltnp' shows which process uses it)"
                : reason;
    }

    @Override
    public void close() {
        servers.forEach(server -> server.close().awaitUninterruptibly(CLOSE_MILLIS));
        clients.close().awaitUninterruptibly(CLOSE_MILLIS);
        // A busy loop may not have closed the sockets yet, and must not accept a client while it shuts down.
        Threads.executeOrDrop(group, () -> {
            var _ = group.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        });
        group.terminationFuture().awaitUninterruptibly(CLOSE_MILLIS);
        sockets.forEach(HttpListeners::remove);
        sockets.clear();
    }

    private static void remove(Path socket) {
        try {
            Files.deleteIfExists(socket);
        } catch (IOException e) {
            LOG.debug("cannot remove {}: {}; it is removed at the next start", socket, e.toString());
        }
    }
}
