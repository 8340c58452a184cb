package io.fastdp.kubernetes.api;

import com.google.common.collect.Comparators;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.kubernetes.objects.ApiStatus;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP transport to the Kubernetes API server: TLS, bearer token, timeouts and error responses. Thread-safe; calls
 * block for a bounded time.
 */
final class ApiHttpClient {
    static final String JSON = "application/json";

    /** It includes the TLS handshake, so it grows with a longer timeout of the requests. */
    private static final Duration MIN_CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_REASON_LENGTH = 200;

    private final ApiServerConfig config;
    private final Duration timeout;
    private final Executor reading = Executors.newCachedThreadPool(Threads.named("fastdp-kube-http"));
    private @Nullable HttpClient client;
    /** The source address and CA version with which the client was created. */
    private String clientVersion = "";

    /** @param timeout the timeout of a request, up to the end of its response */
    ApiHttpClient(ApiServerConfig config, Duration timeout) {
        this.config = config;
        this.timeout = timeout;
    }

    /**
     * A request.
     *
     * @param what its purpose, for error messages
     * @param target path and query
     * @param type the media type of the body or, without a body, of the response
     * @param body an object to send
     */
    record Request(String what, String method, String target, String type, Optional<Object> body) {
        static Request get(String what, String target) {
            return new Request(what, "GET", target, JSON, Optional.empty());
        }

        static Request post(String what, String target, JsonRecord body) {
            return new Request(what, "POST", target, JSON, Optional.of(body));
        }

        /** This request with another {@code Accept} header. */
        Request accepting(String mediaType) {
            return new Request(what, method, target, mediaType, body);
        }
    }

    /** Sends a request and returns the body of a successful response. */
    byte[] execute(Request request) throws ApiException {
        HttpResponse<byte[]> response = await(request.what(), send(request, info -> BodySubscribers.ofByteArray()));
        if (!isSuccess(response.statusCode())) {
            throw refused(request.what(), response.statusCode(), response.headers(), response.body());
        }
        return response.body();
    }

    /**
     * Sends a request and streams its response.
     *
     * @param thread the executor on which the listener is called, also for failures
     */
    ResponseStream stream(Request request, Executor thread, ResponseListener listener) {
        ResponseStream pending = new ResponseStream(request.what(), thread, listener);
        try {
            pending.sent(send(request, pending));
        } catch (ApiException e) {
            pending.onError(e);
        }
        return pending;
    }

    private <T> CompletableFuture<HttpResponse<T>> send(Request request, HttpResponse.BodyHandler<T> handler)
            throws ApiException {
        try {
            URI target = config.server().resolve(request.target());
            HttpRequest.Builder built = HttpRequest.newBuilder(target)
                    .header("User-Agent", "fastdp")
                    .header("Accept", request.body().isEmpty() ? request.type() : JSON);
            if (request.body().isPresent()) {
                built.header("Content-Type", request.type());
            }
            config.token().ifPresent(token -> built.header("Authorization", "Bearer " + token));
            built.method(
                    request.method(),
                    request.body()
                            .map(body -> BodyPublishers.ofByteArray(Json.write(body)))
                            .orElseGet(BodyPublishers::noBody));
            return client().sendAsync(built.build(), handler);
        } catch (IOException | IllegalArgumentException e) {
            throw ApiException.noResponse(request.what(), e);
        }
    }

    /** The client; a new one if the certificate authority or this host's address has changed, since a client keeps its connections. */
    private synchronized HttpClient client() throws IOException {
        String version = config.ownAddress() + " " + config.authorityVersion();
        HttpClient present = client;
        if (present == null || !clientVersion.equals(version)) {
            HttpClient.Builder built = HttpClient.newBuilder()
                    .executor(reading)
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(Comparators.max(MIN_CONNECT_TIMEOUT, timeout.dividedBy(2)));
            if ("https".equals(config.server().getScheme())) {
                built.sslContext(config.trust());
            }
            present = built.build();
            client = present;
            clientVersion = version;
        }
        return present;
    }

    private <T> HttpResponse<T> await(String what, CompletableFuture<HttpResponse<T>> pending) throws ApiException {
        return Futures.awaitOrCancel(
                pending,
                timeout,
                failure -> ApiException.noResponse(
                        what,
                        failure.reason() == Futures.Reason.TIMED_OUT
                                ? new IOException("timed out after " + timeout.toMillis() + " ms", failure.cause())
                                : failure.cause()));
    }

    static boolean isSuccess(int status) {
        return status >= 200 && status < 300;
    }

    static ApiException refused(String what, int status, HttpHeaders headers, byte[] body) {
        Optional<Duration> retryAfter = headers.firstValue("Retry-After")
                .filter(text -> text.matches("\\d{1,5}"))
                .map(text -> Duration.ofSeconds(Long.parseLong(text)));
        return ApiException.refused(what, status, reason(body), retryAfter);
    }

    /** The message of a Status object, or else the raw body, truncated. */
    static String reason(byte[] body) {
        String text = new String(body, StandardCharsets.UTF_8);
        try {
            String message = JsonField.parse(body).asLenient(ApiStatus.class).message();
            text = message.isEmpty() ? text : message;
        } catch (IOException e) {
            text = text.strip(); // from a proxy, for example
        }
        return text.length() <= MAX_REASON_LENGTH ? text : text.substring(0, MAX_REASON_LENGTH) + "…";
    }
}
