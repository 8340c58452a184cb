package io.fastdp.mesh.connection;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Implements {@link MeshTransport} with TCP, using netty's epoll transport if its native library loads, and NIO
 * otherwise. Its one event loop thread is the mesh loop. Only one buffer is pooled, because mesh connections are nearly
 * always idle and a larger pool would dominate the memory use.
 */
@SuppressWarnings("FutureReturnValueIgnored") // outcomes arrive at listeners; closes and timers need no result
public final class NettyTransport implements MeshTransport {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
    /** Pace at which connections are accepted. */
    private static final int ACCEPT_BURST = 20;

    private static final Duration ACCEPT_REFILL = Duration.ofMillis(50);

    /** Bounds the CPU time that a flood of refused connections takes. */
    private static final int REFUSAL_BURST = 100;

    private static final Duration REFUSAL_REFILL = Duration.ofMillis(1);
    /** How long a busy loop gets to release the port, which the caller may want to bind again at once. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final int BACKLOG = 128;

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final NettyScheduler scheduler;
    private final boolean epoll;
    private final SingleBufferAllocator buffers = new SingleBufferAllocator();
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();

    private NettyTransport(boolean epoll) {
        this.epoll = epoll;
        group = new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory("fastdp-mesh", true) {
                    @Override
                    public Thread newThread(Runnable task) {
                        Thread thread = super.newThread(task);
                        thread.setName("fastdp-mesh");
                        return thread;
                    }
                },
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        loop = group.next();
        scheduler = new NettyScheduler(loop);
    }

    /** The best transport of this machine. */
    public static NettyTransport open() {
        return new NettyTransport(Epoll.isAvailable());
    }

    /** A transport without native code. */
    static NettyTransport openPortable() {
        return new NettyTransport(false);
    }

    @Override
    public MeshScheduler scheduler() {
        return scheduler;
    }

    @Override
    public InetSocketAddress listen(InetSocketAddress address, Acceptor acceptor) throws IOException {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.RECVBUF_ALLOCATOR, oneAtATime())
                .handler(new AcceptGate(acceptor))
                .childOption(ChannelOption.ALLOCATOR, buffers)
                .childOption(ChannelOption.SO_LINGER, 0)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new Accepted(acceptor));
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            String reason = ConnectErrors.text(bound.cause());
            throw new IOException("listen tcp4 " + Addresses.text(address) + ": bind: " + reason, bound.cause());
        }
        ServerSocketChannel server = (ServerSocketChannel) bound.channel();
        track(server);
        return server.localAddress();
    }

    private static ServerChannelRecvByteBufAllocator oneAtATime() {
        ServerChannelRecvByteBufAllocator allocator = new ServerChannelRecvByteBufAllocator();
        allocator.maxMessagesPerRead(1);
        return allocator;
    }

    @Override
    public void dial(InetSocketAddress local, InetSocketAddress remote, DialListener listener) {
        String what = "dial tcp " + Addresses.text(local) + "->" + Addresses.text(remote) + ": connect: ";
        new Bootstrap()
                .group(group)
                .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.ALLOCATOR, buffers)
                .option(ChannelOption.SO_LINGER, 0)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                .handler(new ChannelInboundHandlerAdapter())
                .connect(remote, withLastingSource(local, remote.getAddress()))
                .addListener((ChannelFuture connected) -> {
                    if (connected.isSuccess()) {
                        listener.onConnected(adopt((SocketChannel) connected.channel(), remote));
                    } else {
                        String error = ConnectErrors.text(connected.cause());
                        // If no socket could be opened, netty calls this on a thread of its own.
                        scheduler.execute(() -> listener.onDialFailed(ConnectErrors.ofDial(error), what + error));
                    }
                });
    }

    private static InetSocketAddress withLastingSource(InetSocketAddress local, InetAddress remote) {
        if (!(remote instanceof Inet6Address) || !local.getAddress().isAnyLocalAddress()) {
            return local;
        }
        InetAddress chosen = kernelSource(remote).orElse(local.getAddress());
        InetAddress lasting = TemporaryAddresses.lasting(chosen);
        return lasting.equals(chosen) ? local : new InetSocketAddress(lasting, local.getPort());
    }

    @Override
    public boolean hasRoute(InetAddress address) {
        return kernelSource(address).isPresent();
    }

    @Override
    public Optional<InetAddress> sourceFor(InetAddress address) {
        return kernelSource(address).map(TemporaryAddresses::lasting);
    }

    private static Optional<InetAddress> kernelSource(InetAddress address) {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.connect(new InetSocketAddress(address, 1));
            return Optional.of(((InetSocketAddress) probe.getLocalAddress()).getAddress());
        } catch (IOException | UnsupportedAddressTypeException e) {
            return Optional.empty();
        }
    }

    private ByteStream adopt(SocketChannel channel, InetSocketAddress remote) {
        track(channel);
        TcpKeepalive.enable(channel);
        return new NettyStream(channel, remote);
    }

    private void track(Channel channel) {
        channels.add(channel);
        channel.closeFuture().addListener(closed -> channels.remove(channel));
    }

    @Override
    public void close() {
        if (loop.inEventLoop()) {
            shutDown();
        } else {
            scheduler.execute(this::shutDown);
            group.terminationFuture().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
        }
    }

    /**
     * Runs on the loop, so that the listening sockets are closed first. If a loop that is shutting down accepts a
     * connection, netty refuses to register it, and logs a warning.
     */
    private void shutDown() {
        channels.forEach(Channel::close);
        group.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Hands over each accepted connection; one object serves them all. */
    @Sharable
    private final class Accepted extends ChannelInboundHandlerAdapter {
        private final Acceptor acceptor;

        Accepted(Acceptor acceptor) {
            this.acceptor = acceptor;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            SocketChannel channel = (SocketChannel) context.channel();
            acceptor.onAccepted(adopt(channel, channel.remoteAddress()));
        }
    }

    /**
     * Asks for one connection at a time, when there is a permit for it. Without one, it waits for a whole burst. Many
     * peers then join in groups, and routes and plans are computed once for each group. A refused connection uses
     * up no permit, so that strangers do not delay members.
     */
    private static final class AcceptGate extends ChannelInboundHandlerAdapter {
        private final Acceptor acceptor;
        private final RateLimit limiter =
                new RateLimit(ACCEPT_BURST, ACCEPT_REFILL, Duration.ofNanos(System.nanoTime()));
        private final RateLimit refusals =
                new RateLimit(REFUSAL_BURST, REFUSAL_REFILL, Duration.ofNanos(System.nanoTime()));
        private boolean hasRefused;

        AcceptGate(Acceptor acceptor) {
            this.acceptor = acceptor;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            acceptNext(context);
            context.fireChannelActive();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            SocketChannel channel = (SocketChannel) accepted;
            hasRefused = !acceptor.admits(channel.remoteAddress().getAddress());
            if (hasRefused) {
                try {
                    channel.config().setSoLinger(0);
                } finally {
                    channel.unsafe().closeForcibly();
                }
            } else {
                context.fireChannelRead(channel);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            acceptNext(context);
            context.fireChannelReadComplete();
        }

        private void acceptNext(ChannelHandlerContext context) {
            RateLimit limit = hasRefused ? refusals : limiter;
            if (limit.acquire(Duration.ofNanos(System.nanoTime())).isZero()) {
                context.read();
            } else {
                Duration wait = hasRefused
                        ? REFUSAL_REFILL.multipliedBy(REFUSAL_BURST)
                        : ACCEPT_REFILL.multipliedBy(ACCEPT_BURST);
                context.executor().schedule(() -> acceptNext(context), wait.toNanos(), TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // Out of descriptors, or the connection was reset before we took it: the next accept may succeed.
            if (context.channel().isOpen()) {
                context.executor().schedule(() -> acceptNext(context), 1, TimeUnit.SECONDS);
            } else {
                acceptor.onListenFailed("accept: " + ConnectErrors.text(cause));
            }
        }
    }
}
