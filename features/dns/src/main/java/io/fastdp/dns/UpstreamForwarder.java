package io.fastdp.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards DNS queries to the host's upstream name servers, with failover, and relays their responses unchanged.
 * Confined to the event loop.
 *
 * <p>The next server is queried as soon as one fails, or in parallel after {@link #FAILOVER}. The server that answers
 * becomes the preferred one. Servers listed before it may know more names, so they are probed periodically and are
 * preferred again once they recover.
 */
@SuppressWarnings("FutureReturnValueIgnored") // outcomes arrive at listeners; a close is not waited for
final class UpstreamForwarder {
    /** Docker's resolver times out after 4 s, so a fourth server is still tried. */
    static final Duration FAILOVER = Duration.ofSeconds(1);

    static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    /** Response codes that report a server failure rather than a fact about the name. */
    private static final Set<DnsResponseCode> FAILURES =
            Set.of(DnsResponseCode.SERVFAIL, DnsResponseCode.REFUSED, DnsResponseCode.NOTIMP);

    private static final int MAX_MESSAGE_SIZE = 0xffff;

    private final EventLoopGroup loop;
    private final Duration timeout;
    private final Supplier<List<InetSocketAddress>> servers;
    private final Supplier<Duration> clock;
    private @Nullable InetSocketAddress preferred;
    private Duration probeDue = Duration.ZERO;

    /** @param timeout for each server */
    UpstreamForwarder(
            EventLoopGroup loop,
            Duration timeout,
            Supplier<List<InetSocketAddress>> servers,
            Supplier<Duration> clock) {
        this.loop = loop;
        this.timeout = timeout;
        this.servers = servers;
        this.clock = clock;
    }

    /** Adds the framing of DNS over TCP, a two-byte length before each message, to a channel. */
    static void addTcpFraming(Channel stream) {
        stream.pipeline()
                .addLast(
                        new LengthFieldBasedFrameDecoder(
                                MAX_MESSAGE_SIZE + Short.BYTES, 0, Short.BYTES, 0, Short.BYTES),
                        new LengthFieldPrepender(Short.BYTES));
    }

    /** Completes with the first answer, or else with a server's error response; empty if no server responded. */
    CompletableFuture<Optional<byte[]>> forward(byte[] query, boolean overTcp) {
        List<InetSocketAddress> order = new ArrayList<>(servers.get());
        if (order.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        int first = Math.max(0, order.indexOf(preferred));
        if (first > 0 && clock.get().compareTo(probeDue) >= 0) {
            probeDue = clock.get().plus(PROBE_INTERVAL);
            order.subList(0, first).forEach(server -> probe(server, query, overTcp));
        }
        order.addFirst(order.remove(first));
        Exchange exchange = new Exchange(order, query, overTcp);
        exchange.askNext();
        return exchange.result;
    }

    private void probe(InetSocketAddress server, byte[] query, boolean overTcp) {
        forward(server, query, overTcp, FAILOVER).thenAccept(reply -> {
            List<InetSocketAddress> listed = servers.get();
            if (isAnswer(reply) && listed.indexOf(server) < listed.indexOf(preferred)) {
                preferred = server;
            }
        });
    }

    private static boolean isAnswer(Optional<byte[]> reply) {
        return reply.filter(octets -> !FAILURES.contains(DnsQuery.code(octets))).isPresent();
    }

    /** The failover state of one query. */
    private final class Exchange {
        private final List<InetSocketAddress> order;
        private final byte[] query;
        private final boolean overTcp;
        private final CompletableFuture<Optional<byte[]>> result = new CompletableFuture<>();
        private Optional<byte[]> failure = Optional.empty();
        private int asked;
        private int failed;

        Exchange(List<InetSocketAddress> order, byte[] query, boolean overTcp) {
            this.order = order;
            this.query = query;
            this.overTcp = overTcp;
        }

        void askNext() {
            int index = asked++;
            CompletableFuture<Optional<byte[]>> reply = forward(order.get(index), query, overTcp, timeout);
            Future<?> slow = loop.schedule(() -> failOver(index), FAILOVER.toMillis(), TimeUnit.MILLISECONDS);
            result.thenRun(() -> {
                slow.cancel(false);
                reply.cancel(false);
            });
            reply.thenAccept(got -> onReply(index, got));
        }

        private void failOver(int from) {
            if (!result.isDone() && asked == from + 1 && asked < order.size()) {
                askNext();
            }
        }

        private void onReply(int index, Optional<byte[]> reply) {
            if (isAnswer(reply)) {
                if (index > 0) {
                    preferred = order.get(index);
                    probeDue = clock.get().plus(PROBE_INTERVAL);
                }
                result.complete(reply);
                return;
            }
            failure = reply.isPresent() ? reply : failure;
            if (++failed == order.size()) {
                result.complete(failure);
            } else {
                failOver(index);
            }
        }
    }

    /**
     * Queries one server. Each query has its own socket, so its source port cannot be guessed. Cancelling the result
     * closes the socket.
     */
    private CompletableFuture<Optional<byte[]>> forward(
            InetSocketAddress server, byte[] query, boolean overTcp, Duration limit) {
        CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();
        Bootstrap client = new Bootstrap().group(loop).handler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                if (overTcp) {
                    addTcpFraming(channel);
                } else {
                    channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(MAX_MESSAGE_SIZE));
                }
                channel.pipeline().addLast(new Reader(query, answer));
            }
        });
        ChannelFuture connected = client.channel(overTcp ? NioSocketChannel.class : NioDatagramChannel.class)
                .connect(server);
        Future<?> timer =
                loop.schedule(() -> answer.complete(Optional.empty()), limit.toMillis(), TimeUnit.MILLISECONDS);
        connected.addListener(done -> {
            if (done.isSuccess()) {
                connected.channel().writeAndFlush(Unpooled.wrappedBuffer(query));
            } else {
                answer.complete(Optional.empty());
            }
        });
        answer.whenComplete((got, failure) -> {
            timer.cancel(false);
            if (connected.channel().isRegistered()) {
                connected.channel().close();
            }
        });
        return answer;
    }

    /** Waits for the response with the query's id. */
    private static final class Reader extends SimpleChannelInboundHandler<Object> {
        private final byte[] query;
        private final CompletableFuture<Optional<byte[]>> answer;

        Reader(byte[] query, CompletableFuture<Optional<byte[]>> answer) {
            this.query = query;
            this.answer = answer;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {
            byte[] octets = ByteBufUtil.getBytes(
                    message instanceof DatagramPacket packet ? packet.content() : (ByteBuf) message);
            if (octets.length >= DnsQuery.HEADER_SIZE && Arrays.equals(octets, 0, Short.BYTES, query, 0, Short.BYTES)) {
                answer.complete(Optional.of(octets));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            answer.complete(Optional.empty());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            answer.complete(Optional.empty());
        }
    }
}
