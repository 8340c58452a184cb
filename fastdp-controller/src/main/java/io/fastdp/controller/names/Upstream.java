package io.fastdp.controller.names;

import com.google.common.net.InetAddresses;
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
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Passes queries to the host's name servers, one after the other, and their answers back unchanged. Confined to the event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // outcomes arrive at listeners; a close is not waited for
final class Upstream {
    /** Each has a socket; further queries fail at once. */
    private static final int MOST_WAITING = 512;

    private static final int LONGEST = 0xffff;
    private static final Pattern SERVER =
            Pattern.compile("^\\uFEFF?[ \\t]*nameserver[ \\t]+([^\\s#;]+)", Pattern.MULTILINE);

    private final EventLoopGroup loop;
    private final Duration timeout;
    private final Supplier<List<InetSocketAddress>> servers;
    private int waiting;

    Upstream(EventLoopGroup loop, Duration timeout, Supplier<List<InetSocketAddress>> servers) {
        this.loop = loop;
        this.timeout = timeout;
        this.servers = servers;
    }

    /** The servers that a {@code resolv.conf} names. */
    static List<InetAddress> serversIn(String resolvConf) {
        return SERVER.matcher(resolvConf)
                .results()
                .map(line -> line.group(1))
                .filter(InetAddresses::isInetAddress)
                .map(InetAddresses::forString)
                .toList();
    }

    /** Makes a stream one of messages, each behind its length. */
    static void frame(Channel stream) {
        stream.pipeline()
                .addLast(
                        new LengthFieldBasedFrameDecoder(LONGEST + Short.BYTES, 0, Short.BYTES, 0, Short.BYTES),
                        new LengthFieldPrepender(Short.BYTES));
    }

    /** Completes with the first answer; empty if no server gave one. */
    CompletableFuture<Optional<byte[]>> ask(byte[] query, boolean byTcp) {
        CompletableFuture<Optional<byte[]>> answer = CompletableFuture.completedFuture(Optional.empty());
        if (waiting >= MOST_WAITING) {
            return answer;
        }
        waiting++;
        for (InetSocketAddress server : servers.get()) {
            answer = answer.thenCompose(
                    got -> got.isPresent() ? CompletableFuture.completedFuture(got) : ask(server, query, byTcp));
        }
        return answer.whenComplete((got, failure) -> waiting--);
    }

    /** A socket of its own for each query gives it a port that cannot be guessed. */
    private CompletableFuture<Optional<byte[]>> ask(InetSocketAddress server, byte[] query, boolean byTcp) {
        CompletableFuture<Optional<byte[]>> answer = new CompletableFuture<>();
        Bootstrap client = new Bootstrap().group(loop).handler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                if (byTcp) {
                    frame(channel);
                } else {
                    channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(LONGEST));
                }
                channel.pipeline().addLast(new Reader(query, answer));
            }
        });
        ChannelFuture connected = client.channel(byTcp ? NioSocketChannel.class : NioDatagramChannel.class)
                .connect(server);
        Future<?> late =
                loop.schedule(() -> answer.complete(Optional.empty()), timeout.toMillis(), TimeUnit.MILLISECONDS);
        connected.addListener(done -> {
            if (done.isSuccess()) {
                connected.channel().writeAndFlush(Unpooled.wrappedBuffer(query));
            } else {
                answer.complete(Optional.empty());
            }
        });
        return answer.whenComplete((got, failure) -> {
            late.cancel(false);
            if (connected.channel().isRegistered()) {
                connected.channel().close();
            }
        });
    }

    /** Waits for the message with the query's id. */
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
            if (octets.length > Short.BYTES && Arrays.equals(octets, 0, Short.BYTES, query, 0, Short.BYTES)) {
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
