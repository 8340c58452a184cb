package io.fastdp.kubernetes.api;

import io.fastdp.base.concurrent.Futures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request to the Kubernetes API server failed: the server returned an error status, or there was no usable response.
 */
public final class ApiException extends IOException {
    private static final long serialVersionUID = 1;

    /** The status of a request without a response. */
    static final int NO_RESPONSE = 0;

    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int GONE = 410;

    private final int status;
    private final long retryAfterMillis;

    private ApiException(String message, int status, long retryAfterMillis, @Nullable Throwable cause) {
        super(message, cause);
        this.status = status;
        this.retryAfterMillis = retryAfterMillis;
    }

    /** The request could not be sent, or the response was cut off. */
    public static ApiException noResponse(String what, Throwable cause) {
        return new ApiException(
                what + ": no response from the API server: " + Futures.message(cause), NO_RESPONSE, -1, cause);
    }

    /** The response could not be parsed. */
    public static ApiException unreadable(String what, Throwable cause) {
        return new ApiException(
                what + ": the API server's response is malformed: " + cause.getMessage(), NO_RESPONSE, -1, cause);
    }

    /** The server returned an error status. */
    public static ApiException refused(String what, int status, String reason, Optional<Duration> retryAfter) {
        return new ApiException(
                what + ": the API server returned " + status + " " + reason,
                status,
                retryAfter.map(Duration::toMillis).orElse(-1L),
                null);
    }

    /** Whether the service account lacks a permission. */
    public boolean isForbidden() {
        return status == FORBIDDEN;
    }

    /** Whether the TCP connection could not be established. */
    boolean isConnectFailure() {
        return getCause() instanceof ConnectException || getCause() instanceof HttpConnectTimeoutException;
    }

    /** Whether there is no such object. */
    public boolean isNotFound() {
        return status == NOT_FOUND;
    }

    /** Whether the object has changed since it was read. */
    public boolean isConflict() {
        return status == CONFLICT;
    }

    /** Whether the requested version is too old to list changes from. */
    public boolean isGone() {
        return status == GONE;
    }

    /** Whether a paged list must start over, because its continue token has expired or is not valid for this server. */
    public boolean endsList() {
        return status == GONE || status == BAD_REQUEST;
    }

    /** HTTP status; 0 if there was no response. */
    public int status() {
        return status;
    }

    /** How long the server asks to wait before the next request. */
    public Optional<Duration> retryAfter() {
        return retryAfterMillis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(retryAfterMillis));
    }
}
