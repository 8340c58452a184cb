package io.fastdp.agent.http;

import com.google.common.primitives.Doubles;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Reads an {@link ApiRequest} from Netty's form of it. Pure. */
final class RequestParser {
    private static final int MAX_PARAMETERS = 1024;

    private static final String FORM = "application/x-www-form-urlencoded";

    private RequestParser() {}

    /**
     * Reads path and parameters.
     *
     * @throws IllegalArgumentException if an escape is malformed
     */
    static ApiRequest parse(FullHttpRequest request) {
        QueryStringDecoder query = new QueryStringDecoder(request.uri(), StandardCharsets.UTF_8, true, MAX_PARAMETERS);
        Map<String, List<String>> parameters = new HashMap<>();
        add(parameters, query.parameters());
        boolean mayHaveForm =
                request.method().equals(HttpMethod.POST) || request.method().equals(HttpMethod.PUT);
        if (mayHaveForm && isForm(request)) {
            String body = request.content().toString(StandardCharsets.UTF_8);
            add(parameters, new QueryStringDecoder(body, StandardCharsets.UTF_8, false, MAX_PARAMETERS).parameters());
        }
        String accept = request.headers().get(HttpHeaderNames.ACCEPT, "");
        return new ApiRequest(
                request.method().name(),
                query.path(),
                parameters,
                accept.contains(ApiResponse.JSON),
                prefersHtml(accept),
                request.headers().contains(HttpHeaderNames.ORIGIN));
    }

    /**
     * Whether an Accept header ranks text/html above plain text. Java's HTTP client lists text/html by default; it is
     * recognised by the media range {@code *}, which no browser sends.
     */
    static boolean prefersHtml(String accept) {
        double html = 0;
        double plain = 0;
        for (String range : accept.toLowerCase(Locale.ROOT).split(",", -1)) {
            String[] words = range.split(";", -1);
            switch (words[0].strip()) {
                case "text/html" -> html = Math.max(html, quality(words));
                case "text/plain", "text/*" -> plain = Math.max(plain, quality(words));
                case "*" -> {
                    return false;
                }
                default -> {} // mentions neither type, or ranks both equally
            }
        }
        return html > plain;
    }

    private static double quality(String... words) {
        return Arrays.stream(words)
                .map(String::strip)
                .filter(word -> word.startsWith("q="))
                .map(word -> Doubles.tryParse(word.substring(2)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(1.0);
    }

    private static boolean isForm(FullHttpRequest request) {
        String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE, "").toLowerCase(Locale.ROOT);
        return type.startsWith(FORM);
    }

    private static void add(Map<String, List<String>> all, Map<String, List<String>> more) {
        more.forEach((name, values) ->
                all.computeIfAbsent(name, key -> new ArrayList<>()).addAll(values));
    }
}
