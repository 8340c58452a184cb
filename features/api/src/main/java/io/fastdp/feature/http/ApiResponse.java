package io.fastdp.feature.http;

import io.fastdp.base.log.LogMessageFormatter;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * A response of the agent's HTTP API. A long body is produced and sent in parts. Immutable.
 *
 * @param status HTTP status code
 * @param contentType media type of the body
 * @param body text, may be empty
 * @param rest produces the remaining parts; empty if {@code body} is complete
 * @param headers additional headers, by lower-case name
 */
public record ApiResponse(
        int status, String contentType, String body, Optional<Rest> rest, Map<String, String> headers) {
    /** Produces the next part of a body; called when the previous part has been written. */
    @FunctionalInterface
    public interface Rest {
        CompletionStage<Part> next();
    }

    /**
     * One part of a body.
     *
     * @param rest what follows, if anything
     */
    public record Part(String text, Optional<Rest> rest) {}

    public static final String JSON = "application/json";
    public static final String PLAIN = "text/plain; charset=utf-8";

    /** The number of characters above which a body is sent in parts. */
    private static final int FIRST_PART = 1 << 20;

    /** The number of characters in each further part. Small parts are garbage before they reach the old generation. */
    private static final int PART = 1 << 16;

    /** A response with a complete body. */
    public ApiResponse(int status, String contentType, String body) {
        this(status, contentType, body, Optional.empty());
    }

    public ApiResponse(int status, String contentType, String body, Optional<Rest> rest) {
        this(status, contentType, body, rest, Map.of());
    }

    public ApiResponse with(Map<String, String> more) {
        return new ApiResponse(status, contentType, body, rest, more);
    }

    /** Streams a body that may be too large for the heap, such as the 250 000 connections of 500 nodes. */
    public static ApiResponse inParts(int status, String contentType, Iterator<String> pieces) {
        Part first = part(pieces, FIRST_PART);
        return new ApiResponse(status, contentType, first.text(), first.rest());
    }

    private static Part part(Iterator<String> pieces, int length) {
        StringBuilder text = new StringBuilder(PART + PART / 8);
        while (pieces.hasNext() && text.length() < length) {
            text.append(pieces.next());
        }
        Rest rest = () -> CompletableFuture.completedFuture(pieces).thenApply(more -> part(more, PART));
        return new Part(text.toString(), pieces.hasNext() ? Optional.of(rest) : Optional.empty());
    }

    public static ApiResponse text(int status, String body) {
        return new ApiResponse(status, PLAIN, body);
    }

    public static ApiResponse ok(String body) {
        return text(200, body);
    }

    public static ApiResponse noContent() {
        return text(204, "");
    }

    /** An error in one line. */
    public static ApiResponse error(int status, String line) {
        return errors(status, List.of(line));
    }

    /** Several errors, each in one line. */
    public static ApiResponse errors(int status, List<String> lines) {
        return text(
                status,
                lines.stream()
                        .map(line -> LogMessageFormatter.singleLine(line) + "\n")
                        .collect(Collectors.joining()));
    }

    /** The response to a request whose work an executor has rejected. */
    public static ApiResponse rejected() {
        return error(503, "the agent is shutting down or overloaded; try again later");
    }

    /** Weave Net's response for the status page of a disabled service. */
    public static ApiResponse serviceDisabled() {
        return error(500, "error during template execution");
    }

    public static ApiResponse notFound() {
        return error(404, "404 page not found");
    }

    public static ApiResponse wrongMethod() {
        return error(405, "405 method not allowed");
    }

    /** The API has no password: a web page opened on this host must not be able to use it. */
    public static ApiResponse refusedToWebPages() {
        return error(403, "requests on behalf of web pages are refused");
    }

    /**
     * Returns a response that cancels {@code source} when it is cancelled itself, because the client has disconnected.
     */
    public static CompletionStage<ApiResponse> cancelling(
            CompletableFuture<?> source, CompletableFuture<ApiResponse> response) {
        var _ = response.handle((done, failure) -> response.isCancelled() && source.cancel(false));
        return response;
    }

    public static ApiResponse starting() {
        return error(503, "the agent is still starting; try again");
    }
}
