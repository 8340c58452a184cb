package io.fastdp.feature.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A fully received and parsed request to the agent's HTTP API. Immutable.
 *
 * @param method as sent, {@code GET}
 * @param path decoded, without the query
 * @param parameters from the query and, for POST and PUT, an urlencoded body
 * @param acceptsJson whether the caller asked for {@code application/json}
 * @param prefersHtml whether the Accept header prefers HTML to plain text, as a browser's does
 * @param crossOrigin whether it has an Origin header, which browsers add to requests made by web pages
 */
public record ApiRequest(
        String method,
        String path,
        Map<String, List<String>> parameters,
        boolean acceptsJson,
        boolean prefersHtml,
        boolean crossOrigin) {

    public ApiRequest {
        parameters = Map.copyOf(parameters);
    }

    public List<String> all(String name) {
        return parameters.getOrDefault(name, List.of());
    }

    public Optional<String> first(String name) {
        return all(name).stream().findFirst();
    }

    /**
     * Returns the first value of a parameter.
     *
     * @throws IllegalArgumentException if the parameter is missing or empty
     */
    public String required(String name) {
        return first(name)
                .filter(value -> !value.isEmpty())
                .orElseThrow(() -> new IllegalArgumentException("parameter \"" + name + "\" is missing"));
    }

    public boolean isTrue(String name) {
        return first(name).filter("true"::equals).isPresent();
    }

    /** Whether the method is GET or HEAD. For HEAD the body is omitted when the response is sent. */
    public boolean reads() {
        return method.equals("GET") || method.equals("HEAD");
    }

    public boolean deletes() {
        return method.equals("DELETE");
    }

    public boolean puts() {
        return method.equals("PUT");
    }

    public boolean posts() {
        return method.equals("POST");
    }
}
