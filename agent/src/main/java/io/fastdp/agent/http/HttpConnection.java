package io.fastdp.agent.http;

import io.fastdp.agent.feature.Features;
import io.fastdp.agent.http.HttpConnection.Deadline.Phase;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.ApiResponse.Part;
import io.fastdp.feature.http.HttpPath;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection of the HTTP API: handles its requests one at a time, in order. Last in the netty pipeline;
 * confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // outcomes arrive at listeners; a close is not waited for
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final int MAX_WAITING = 16;

    private final ListenerRole surface;
    private final ApiRouter router;
    private final Deadline deadline;
    private final Deque<QueuedRequest> waiting = new ArrayDeque<>();
    private boolean busy;
    /** The response that is in progress. */
    private CompletionStage<ApiResponse> pending = CompletableFuture.completedFuture(ApiResponse.noContent());

    HttpConnection(ListenerRole surface, ApiRouter router, Deadline deadline) {
        this.surface = surface;
        this.router = router;
        this.deadline = deadline;
    }

    /** A queued request; its phase determines the timeout. It is dispatched when it reaches the head of the queue. */
    private record QueuedRequest(
            Phase phase,
            Supplier<CompletionStage<ApiResponse>> dispatch,
            boolean keepAlive,
            boolean head,
            boolean chunks) {}

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (waiting.size() >= MAX_WAITING) {
            ctx.close(); // no ordinary client pipelines so many requests
            return;
        }
        waiting.add(work(ctx.channel(), request));
        next(ctx);
    }

    private QueuedRequest work(Channel channel, FullHttpRequest request) {
        if (!request.decoderResult().isSuccess()) {
            return refused(ApiResponse.error(400, "400 Bad Request"));
        }
        LOG.debug("[http] {} {}", request.method(), request.uri());
        try {
            ApiRequest read = RequestParser.parse(request);
            Optional<ApiResponse> refusal =
                    router.browsers().refusal(request.headers(), read.path(), channel.localAddress());
            boolean head = request.method().equals(HttpMethod.HEAD);
            return new QueuedRequest(
                    ApiRouter.mayWait(read) ? Phase.WAITING : Phase.WORKING,
                    () -> refusal.isPresent()
                            ? CompletableFuture.completedFuture(refusal.get())
                            : authorizeAndHandle(channel, read),
                    HttpUtil.isKeepAlive(request),
                    head,
                    request.protocolVersion().isKeepAliveDefault());
        } catch (IllegalArgumentException e) {
            return refused(ApiResponse.error(400, "400 Bad Request: unable to parse form"));
        }
    }

    private CompletionStage<ApiResponse> authorizeAndHandle(Channel channel, ApiRequest request) {
        if (!surface.offersControl() || router.access().whyRootIsNeeded(request).isEmpty()) {
            return router.handle(surface, request);
        }
        return router.access()
                .refusal(request, channel.remoteAddress(), channel.localAddress())
                .thenComposeAsync(
                        refusal -> {
                            // A client that disconnects cancels this stage, and with it a request that waits.
                            pending = refusal.isPresent()
                                    ? CompletableFuture.completedFuture(refusal.get())
                                    : router.handle(surface, request);
                            return pending;
                        },
                        channel.eventLoop());
    }

    private static QueuedRequest refused(ApiResponse response) {
        CompletionStage<ApiResponse> known = CompletableFuture.completedFuture(response);
        return new QueuedRequest(Phase.WORKING, () -> known, false, false, false);
    }

    private void next(ChannelHandlerContext ctx) {
        QueuedRequest work = busy ? null : waiting.poll();
        if (work == null) {
            return;
        }
        busy = true;
        deadline.enter(work.phase());
        CompletionStage<ApiResponse> answer = run(work);
        pending = answer;
        answer.whenComplete((response, failure) -> {
            if (failure != null && Futures.cause(failure) instanceof CancellationException) {
                return; // the client is gone
            }
            ApiResponse outcome = response == null ? responseTo(failure) : response;
            onLoop(ctx, () -> send(ctx, work, outcome));
        });
    }

    private static void onLoop(ChannelHandlerContext ctx, Runnable action) {
        if (ctx.executor().inEventLoop()) {
            action.run();
        } else {
            ctx.executor().execute(action);
        }
    }

    private static CompletionStage<ApiResponse> run(QueuedRequest work) {
        try {
            return work.dispatch().get();
        } catch (RuntimeException | AssertionError e) {
            // A failing handler must not affect other requests on this event loop.
            return CompletableFuture.failedFuture(e);
        }
    }

    private static ApiResponse responseTo(Throwable failure) {
        if (Futures.cause(failure) instanceof RejectedExecutionException) {
            return ApiResponse.rejected();
        }
        LOG.error("HTTP request failed", failure);
        return ApiResponse.error(500, "internal error: " + failure.getMessage());
    }

    private void send(ChannelHandlerContext ctx, QueuedRequest work, ApiResponse response) {
        if (!ctx.channel().isActive()) {
            return;
        }
        deadline.enter(Phase.SENDING);
        if (response.rest().isEmpty()) {
            sent(ctx, work.keepAlive(), ctx.writeAndFlush(message(ctx, work, response)));
            return;
        }
        ctx.write(chunkedHead(work, response));
        if (work.head()) {
            sent(ctx, work.chunks() && work.keepAlive(), ctx.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
        } else {
            send(ctx, work, new Part(response.body(), response.rest()));
        }
    }

    /** Sends a part of the body, and the next one when the write has completed. */
    private void send(ChannelHandlerContext ctx, QueuedRequest work, Part part) {
        if (!ctx.channel().isActive()) {
            return;
        }
        deadline.enter(Phase.SENDING);
        ByteBuf text = Unpooled.wrappedBuffer(part.text().getBytes(StandardCharsets.UTF_8));
        if (part.rest().isEmpty()) {
            sent(ctx, work.chunks() && work.keepAlive(), ctx.writeAndFlush(new DefaultLastHttpContent(text)));
            return;
        }
        ctx.writeAndFlush(new DefaultHttpContent(text)).addListener(done -> {
            if (done.isSuccess()) {
                part.rest()
                        .get()
                        .next()
                        .whenComplete((next, failure) -> onLoop(ctx, () -> {
                            if (next == null) {
                                LOG.error("HTTP response aborted", failure);
                                ctx.close();
                            } else {
                                send(ctx, work, next);
                            }
                        }));
            }
        });
    }

    private void sent(ChannelHandlerContext ctx, boolean keepAlive, ChannelFuture sent) {
        if (!keepAlive) {
            sent.addListener(ChannelFutureListener.CLOSE);
            return;
        }
        sent.addListener(done -> {
            busy = false;
            deadline.enter(Phase.IDLE);
            next(ctx);
        });
    }

    /**
     * The head of a response of unknown length. For a client without chunked encoding, closing the connection ends the
     * body.
     */
    private static HttpResponse chunkedHead(QueuedRequest work, ApiResponse response) {
        HttpResponse message =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
        headers(message, response, work.chunks() && work.keepAlive());
        HttpUtil.setTransferEncodingChunked(message, work.chunks());
        return message;
    }

    private static void headers(HttpResponse message, ApiResponse response, boolean keepAlive) {
        response.headers().forEach(message.headers()::set);
        message.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, response.contentType())
                // Otherwise any web page could load /report as a script, with a template that hands the data to the
                // page.
                .set("x-content-type-options", "nosniff")
                .set(HttpHeaderNames.CONNECTION, keepAlive ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
    }

    private static FullHttpResponse message(ChannelHandlerContext ctx, QueuedRequest work, ApiResponse response) {
        int length = ByteBufUtil.utf8Bytes(response.body());
        ByteBuf body = ctx.alloc().buffer(work.head() ? 0 : length);
        if (!work.head()) {
            ByteBufUtil.writeUtf8(body, response.body());
        }
        FullHttpResponse message =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()), body);
        headers(message, response, work.keepAlive());
        message.headers().set(HttpHeaderNames.CONTENT_LENGTH, length);
        return message;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        waiting.clear();
        pending.toCompletableFuture().cancel(false);
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("[http] connection closed: {}", cause.toString());
        ctx.close();
    }

    /**
     * Closes a connection that stays too long in one phase: a client that sends a byte a minute, or never reads, must not hold
     * a connection for ever. First in the pipeline; confined to the connection's event loop.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // a close is not waited for
    static final class Deadline extends ChannelInboundHandlerAdapter {
        /** The phases of a connection, each with its timeout. */
        enum Phase {
            /** Between requests; longer than the usual scrape interval of a minute. */
            IDLE(Duration.ofSeconds(75)),
            RECEIVING(Duration.ofSeconds(10)),
            WORKING(Duration.ofSeconds(60)),
            /** No timeout: the request waits for an event until the client disconnects. */
            WAITING(Duration.ZERO),
            SENDING(Duration.ofSeconds(30));

            private final Duration limit;

            Phase(Duration limit) {
                this.limit = limit;
            }
        }

        private Phase phase = Phase.IDLE;
        private @Nullable ScheduledFuture<?> timer;
        private @Nullable ChannelHandlerContext context;

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            context = ctx;
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            stop();
            context = null;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            enter(Phase.IDLE);
            ctx.fireChannelActive();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            stop();
            ctx.fireChannelInactive();
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (phase == Phase.IDLE) {
                enter(Phase.RECEIVING); // later bytes of the same request do not extend it
            }
            ctx.fireChannelRead(message);
        }

        /** Whether the agent is working on a request, as opposed to waiting for the client. */
        boolean isBusy() {
            return phase == Phase.WORKING || phase == Phase.WAITING;
        }

        /** Enters a phase and starts its timeout. */
        void enter(Phase next) {
            stop();
            phase = next;
            ChannelHandlerContext ctx = context;
            if (ctx != null && !next.limit.isZero()) {
                timer = ctx.executor().schedule(() -> ctx.close(), next.limit.toMillis(), TimeUnit.MILLISECONDS);
            }
        }

        private void stop() {
            if (timer != null) {
                timer.cancel(false);
                timer = null;
            }
        }
    }

    /**
     * Aggregates the body of a feature's query, which has a higher size limit, and passes other requests to the next
     * handler. An oversized body is rejected with 413 as soon as its length is known.
     */
    static final class QueryBodyAggregator extends HttpObjectAggregator {
        private boolean isQuery;

        QueryBodyAggregator() {
            super(HttpPath.MAX_QUERY_SIZE, true);
        }

        @Override
        public boolean acceptInboundMessage(Object message) throws Exception {
            if (message instanceof HttpRequest request) {
                isQuery = Features.isQuery(new QueryStringDecoder(request.uri()).rawPath());
            }
            return isQuery && super.acceptInboundMessage(message);
        }
    }

    /** Sets up the netty pipeline of each connection to one listener, with a size limit at every stage. */
    static final class Pipeline extends ChannelInitializer<Channel> {
        private static final int MAX_LINE = 16 << 10; // room for a report format
        private static final int MAX_HEADERS = 16 << 10;
        private static final int MAX_CHUNK = 8 << 10;
        private static final int MAX_BODY = 64 << 10;

        private final ListenerRole surface;
        private final ApiRouter router;
        private final ChannelGroup clients;
        private final ClientConnections connections;

        Pipeline(ListenerRole surface, ApiRouter router, ChannelGroup clients) {
            this.surface = surface;
            this.router = router;
            this.clients = clients;
            this.connections = new ClientConnections(router::onTooManyConnections);
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // a close is not waited for
        protected void initChannel(Channel channel) {
            Deadline deadline = new Deadline();
            if (!connections.add(channel, deadline::isBusy)) {
                channel.close();
                return;
            }
            clients.add(channel);
            channel.pipeline()
                    .addLast(deadline)
                    .addLast(new HttpServerCodec(new HttpDecoderConfig()
                            .setMaxInitialLineLength(MAX_LINE)
                            .setMaxHeaderSize(MAX_HEADERS)
                            .setMaxChunkSize(MAX_CHUNK)));
            if (surface.offersControl()) {
                channel.pipeline().addLast(new QueryBodyAggregator());
            }
            channel.pipeline()
                    .addLast(new HttpObjectAggregator(MAX_BODY, true))
                    .addLast(new HttpConnection(surface, router, deadline));
        }
    }
}
