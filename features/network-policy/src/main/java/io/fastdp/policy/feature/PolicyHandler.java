package io.fastdp.policy.feature;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.policy.explain.DestinationNat;
import io.fastdp.policy.explain.InvalidQueryException;
import io.fastdp.policy.explain.PolicyQueries;
import io.fastdp.policy.explain.PolicyReport;
import io.fastdp.policy.model.Policy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Handles the network policy requests of the HTTP API: listing, explaining a connection, and previewing a change.
 * Stateless; does not block.
 */
public record PolicyHandler(PolicyQueries queries, ConnectionHistory history) {
    private static final String CHECK = "/policy/check";
    static final String DNS = "/policy/dns";
    private static final String EXPLAIN = "/policy/explain";

    static final List<HttpPath> SERVED = List.of(
            new HttpPath(
                    Pattern.compile("/policy|" + EXPLAIN + "|" + DNS), HttpPath.Kind.CONTROL, ApiResponse.notFound()),
            new HttpPath(Pattern.compile(CHECK), HttpPath.Kind.QUERY, ApiResponse.notFound()));

    public CompletionStage<ApiResponse> answer(ApiRequest request) {
        if (request.path().equals(CHECK) ? !request.posts() : !request.reads()) {
            return completedFuture(ApiResponse.wrongMethod());
        }
        try {
            boolean json = request.acceptsJson() || request.isTrue("json");
            return ask(request).thenApply(answer -> render(answer, json)).exceptionally(PolicyHandler::failed);
        } catch (IllegalArgumentException e) {
            return completedFuture(ApiResponse.error(400, String.valueOf(e.getMessage())));
        }
    }

    private CompletionStage<PolicyReport> ask(ApiRequest request) {
        return switch (request.path()) {
            case CHECK -> check(request);
            case DNS -> queries.dnsOutage();
            case EXPLAIN ->
                queries.connection(
                        request.required("source"),
                        request.required("destination"),
                        request.required("port"),
                        nat(request));
            default -> queries.isolation(request.isTrue("all"));
        };
    }

    /** The caller brings the recorded rows, so that this path reveals nothing of the history. */
    private CompletionStage<PolicyReport> check(ApiRequest request) {
        List<Policy> changed = PolicyUpload.decode(request);
        Optional<String> recorded = request.first("recorded");
        if (recorded.isEmpty()) {
            return queries.change(changed, request.isTrue("skip-ended"));
        }
        try {
            return history.judge(queries, changed, recorded.get());
        } catch (IOException e) {
            throw new IllegalArgumentException("parameter \"recorded\" is not a flow history: " + e.getMessage(), e);
        }
    }

    private static DestinationNat nat(ApiRequest request) {
        if (request.isTrue("forwarded")) {
            return DestinationNat.FORWARDED;
        }
        return request.isTrue("service")
                ? DestinationNat.DONE
                : request.isTrue("translated") ? DestinationNat.PENDING : DestinationNat.NONE;
    }

    private static ApiResponse render(PolicyReport answer, boolean json) {
        return json
                ? new ApiResponse(200, "application/json", JsonWriter.compact(answer.fields()) + "\n")
                : ApiResponse.ok(answer.text());
    }

    private static ApiResponse failed(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        int status = cause instanceof InvalidQueryException ? 400 : cause instanceof TimeoutException ? 504 : 503;
        return ApiResponse.error(status, Futures.message(failure));
    }
}
