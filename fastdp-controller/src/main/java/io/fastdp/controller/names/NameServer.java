package io.fastdp.controller.names;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers DNS queries by UDP and TCP at one address. */
@SuppressWarnings("FutureReturnValueIgnored") // a client that has left needs no answer
final class NameServer implements AutoCloseable {
    private static final int MOST_CLIENTS = 256;
    private static final int LONGEST = 0xffff;

    /** RFC 7766: a server may end a connection at any time. */
    private static final Duration CLIENT_LIFE = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(NameServer.class);

    private final Resolver resolver;
    private final Upstream upstream;
    private final boolean isEverywhere;
    private final List<Channel> sockets = new ArrayList<>();

    /** Confined to the event loop. */
    private int clients;

    private NameServer(Resolver resolver, Upstream upstream, boolean isEverywhere) {
        this.isEverywhere = isEverywhere;
        this.resolver = resolver;
        this.upstream = upstream;
    }

    /**
     * Listens; not to be called on the loop.
     *
     * @param isEverywhere whether it is one of a server on each address of this host
     */
    static NameServer open(
            EventLoopGroup loop, InetSocketAddress address, boolean isEverywhere, Resolver resolver, Upstream upstream)
            throws IOException {
        NameServer server = new NameServer(resolver, upstream, isEverywhere);
        server.await(new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .handler(server.new Packets())
                .bind(address));
        server.await(new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        server.accept(client);
                    }
                })
                .bind(address));
        return server;
    }

    private void await(ChannelFuture bound) throws IOException {
        if (!bound.awaitUninterruptibly().isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        sockets.add(bound.channel());
    }

    private void accept(Channel client) {
        if (clients >= MOST_CLIENTS) {
            client.close();
            return;
        }
        clients++;
        Future<?> end = client.eventLoop().schedule(() -> client.close(), CLIENT_LIFE.toSeconds(), TimeUnit.SECONDS);
        client.closeFuture().addListener(closed -> {
            clients--;
            end.cancel(false);
        });
        Upstream.frame(client);
        client.pipeline().addLast(new Messages());
    }

    /** A server on all addresses of a host must not be an open resolver for the Internet. */
    private boolean isServed(InetSocketAddress client) {
        InetAddress from = client.getAddress();
        return !isEverywhere || from.isLoopbackAddress() || from.isSiteLocalAddress() || from.isLinkLocalAddress();
    }

    private void answer(ByteBuf message, InetSocketAddress client, boolean byTcp, Consumer<ByteBuf> reply) {
        byte[] query = ByteBufUtil.getBytes(message);
        Question.read(query).ifPresent(question -> {
            int size = byTcp ? LONGEST : question.udpSize();
            Optional<byte[]> own = isServed(client)
                    ? resolver.answer(question, size)
                    : Optional.of(question.answer(DnsResponseCode.REFUSED, List.of(), size));
            (own.isPresent() ? CompletableFuture.completedFuture(own) : upstream.ask(query, byTcp))
                    .thenAccept(got -> reply.accept(Unpooled.wrappedBuffer(
                            got.orElseGet(() -> question.answer(DnsResponseCode.SERVFAIL, List.of(), size)))));
        });
    }

    /** Queries by UDP. */
    private final class Packets extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            InetSocketAddress client = packet.sender();
            answer(packet.content(), client, false, reply -> context.writeAndFlush(new DatagramPacket(reply, client)));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("A DNS query is not answered: {}", cause.toString());
        }
    }

    /** Queries of one client by TCP. */
    private final class Messages extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
            if (context.channel().isWritable()) {
                answer(message, (InetSocketAddress) context.channel().remoteAddress(), true, context::writeAndFlush);
            } else {
                context.close(); // it asks, and does not read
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
