package io.fastdp.dns;

import io.fastdp.controller.shares.FairPool;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.PreferHeapByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP and TCP sockets of the DNS server on one address. Passes each query to the {@link QueryDispatcher} and sends
 * its response.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a client that has disconnected needs no response
final class DnsListener implements AutoCloseable {
    private static final int MAX_TCP_CLIENTS = 512;

    /** TCP connections are closed after this time. RFC 7766 lets a server close them at any time. */
    private static final Duration TCP_CONNECTION_LIFETIME = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(DnsListener.class);

    private final QueryDispatcher responder;
    private final List<Channel> sockets = new ArrayList<>();

    /** Confined to the event loop. */
    private final FairPool clients;

    /** Another socket is bound to the port. */
    static final class PortInUseException extends IOException {
        private static final long serialVersionUID = 1L;

        PortInUseException(Throwable cause) {
            super(cause.getMessage(), cause);
        }
    }

    private DnsListener(QueryDispatcher responder, Consumer<InetAddress> onTooManyConnections) {
        this.clients = new FairPool(MAX_TCP_CLIENTS, onTooManyConnections);
        this.responder = responder;
    }

    /**
     * Binds the sockets. Blocks, so it must not be called on the event loop.
     *
     * @param beforeBind runs when the sockets are ready, directly before they are bound
     */
    static DnsListener open(
            EventLoopGroup loop,
            InetSocketAddress address,
            QueryDispatcher responder,
            Consumer<InetAddress> onTooManyConnections,
            Runnable beforeBind)
            throws IOException {
        DnsListener server = new DnsListener(responder, onTooManyConnections);
        server.sockets.add(server.await(new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                // The agent has no buffer pool, and a heap buffer costs much less than a new direct one.
                .option(ChannelOption.ALLOCATOR, new PreferHeapByteBufAllocator(UnpooledByteBufAllocator.DEFAULT))
                .handler(server.new UdpHandler())
                .register()));
        server.sockets.add(server.await(new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        server.accept(client);
                    }
                })
                .register()));
        beforeBind.run();
        for (Channel socket : server.sockets) {
            server.await(socket.bind(address));
        }
        return server;
    }

    private Channel await(ChannelFuture step) throws IOException {
        if (step.awaitUninterruptibly().isSuccess()) {
            return step.channel();
        }
        close();
        // The JDK has one exception for all failures of bind(), and no errno.
        throw String.valueOf(step.cause().getMessage()).contains("in use")
                ? new PortInUseException(step.cause())
                : new IOException(step.cause().getMessage(), step.cause());
    }

    private void accept(Channel client) {
        if (!(client.remoteAddress() instanceof InetSocketAddress remote) || !clients.tryAcquire(remote.getAddress())) {
            client.close();
            return;
        }
        Future<?> end = client.eventLoop()
                .schedule(() -> client.close(), TCP_CONNECTION_LIFETIME.toSeconds(), TimeUnit.SECONDS);
        client.closeFuture().addListener(closed -> {
            clients.release(remote.getAddress());
            end.cancel(false);
        });
        UpstreamForwarder.addTcpFraming(client);
        client.pipeline().addLast(new TcpHandler());
    }

    private void answer(ByteBuf message, InetSocketAddress client, boolean overTcp, Consumer<ByteBuf> reply) {
        responder
                .respond(ByteBufUtil.getBytes(message), client.getAddress(), overTcp)
                .ifPresent(answer -> answer.thenAccept(octets -> reply.accept(Unpooled.wrappedBuffer(octets))));
    }

    /** Handles queries over UDP. */
    private final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            InetSocketAddress client = packet.sender();
            answer(packet.content(), client, false, reply -> context.writeAndFlush(new DatagramPacket(reply, client)));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("Cannot answer a DNS query: {}", cause.toString());
        }
    }

    /** Handles the queries of one TCP connection. */
    private final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
            if (context.channel().isWritable()) {
                answer(message, (InetSocketAddress) context.channel().remoteAddress(), true, context::writeAndFlush);
            } else {
                context.close(); // the client sends queries but does not read the responses
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    @Override
    public void close() {
        sockets.forEach(socket -> socket.close().awaitUninterruptibly(1, TimeUnit.SECONDS));
    }
}
