package io.fastdp.kubernetes.api;

import io.fastdp.base.concurrent.Futures;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Passes a streamed API server response from the JDK's HTTP client to a {@link ResponseListener}, with backpressure:
 * the listener is called on its own executor, and the next chunk is requested after it has consumed the previous one.
 */
final class ResponseStream implements BodyHandler<Void>, BodySubscriber<Void>, Closeable {
    /** The most bytes kept of an error response's body. */
    private static final int MAX_ERROR_BODY = 1 << 16;

    private final String what;
    private final Executor thread;
    private final ResponseListener listener;
    private final AtomicReference<Flow.@Nullable Subscription> subscription = new AtomicReference<>();
    private final ByteArrayOutputStream errorBody = new ByteArrayOutputStream();
    private volatile @Nullable Future<?> sent;
    private volatile @Nullable ResponseInfo errorResponse;
    private volatile boolean closed;

    /** @param thread runs one task at a time, in their order */
    ResponseStream(String what, Executor thread, ResponseListener listener) {
        this.what = what;
        this.thread = thread;
        this.listener = listener;
    }

    /** Sets the request, to be cancelled if this is closed before a response arrives. */
    void sent(CompletableFuture<?> request) {
        sent = request;
        request.exceptionally(failure -> {
            onError(failure);
            return null;
        });
    }

    @Override
    public BodySubscriber<Void> apply(ResponseInfo info) {
        if (ApiHttpClient.isSuccess(info.statusCode())) {
            dispatch(listener::started);
        } else {
            errorResponse = info;
        }
        return this;
    }

    @Override
    public CompletionStage<Void> getBody() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onSubscribe(Flow.Subscription made) {
        subscription.set(made);
        if (closed) {
            made.cancel();
        } else {
            made.request(1);
        }
    }

    @Override
    public void onNext(List<ByteBuffer> parts) {
        dispatch(() -> {
            parts.forEach(this::read);
            Flow.Subscription present = subscription.get();
            if (present != null && !closed) {
                present.request(1);
            }
        });
    }

    private void read(ByteBuffer part) {
        if (closed) {
            return;
        }
        if (errorResponse == null) {
            listener.read(part);
        } else if (errorBody.size() < MAX_ERROR_BODY) {
            byte[] octets = new byte[part.remaining()];
            part.get(octets);
            errorBody.writeBytes(octets);
        }
    }

    @Override
    public void onComplete() {
        dispatch(() -> end(Optional.empty()));
    }

    @Override
    public void onError(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        dispatch(() ->
                end(Optional.of(cause instanceof ApiException known ? known : ApiException.noResponse(what, cause))));
    }

    private void end(Optional<ApiException> failure) {
        closed = true;
        ResponseInfo refused = errorResponse;
        if (refused != null) {
            listener.failed(
                    ApiHttpClient.refused(what, refused.statusCode(), refused.headers(), errorBody.toByteArray()));
        } else if (failure.isPresent()) {
            listener.failed(failure.get());
        } else {
            listener.ended();
        }
    }

    private void dispatch(Runnable call) {
        try {
            thread.execute(() -> {
                if (!closed) {
                    call.run();
                }
            });
        } catch (RejectedExecutionException e) {
            close(); // the thread has ended
        }
    }

    /** Cancels the response. If called on the listener's thread, the listener gets no more calls. */
    @Override
    public void close() {
        if (closed) {
            return; // its connection may serve another request
        }
        closed = true;
        Future<?> request = sent;
        if (request != null) {
            request.cancel(true);
        }
        Flow.Subscription present = subscription.get();
        if (present != null) {
            present.cancel();
        }
    }
}
