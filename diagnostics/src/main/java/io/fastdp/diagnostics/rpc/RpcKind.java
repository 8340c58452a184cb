package io.fastdp.diagnostics.rpc;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Declares a kind of request between agents, for its handler and its clients alike. Immutable.
 *
 * <p>What a peer sends is untrusted. In the records that are read from it, every string is one line that is safe to
 * print, and no integer is negative. Requests are read leniently, so that a later release can add members.
 *
 * @param step tells apart the requests that share a name; blank if there is only one
 * @param <Q> the request
 * @param <R> the response
 */
public record RpcKind<Q extends JsonRecord, R extends JsonRecord>(
        String name, String step, Access access, Class<Q> requestType, Function<JsonField, R> responseReader) {
    /** Deeper than any message. A peer's nesting must not overflow the stack. */
    private static final int MAX_DEPTH = 16;

    /** Who may send a kind of request. */
    public enum Access {
        /** Any member of the mesh. For requests that capture no packets and have at most small, temporary side effects. */
        MEMBERS,
        /** Any member, for requests that pods wait for. They come in bursts, so they have a rate limit and a queue of their own. */
        MEMBERS_IN_BURSTS,
        /** This node, and other members only if the mesh has a password. */
        WITH_PASSWORD
    }

    /** A request or response without members. */
    public record Empty() implements JsonRecord {}

    /** Declares a request in whose response a missing or invalid member reads as empty. */
    public static <Q extends JsonRecord, R extends JsonRecord> RpcKind<Q, R> of(
            String name, Access access, Class<Q> request, Class<R> response) {
        return new RpcKind<>(name, "", access, request, json -> json.asLenient(response));
    }

    /** Declares a step of a test that any member may run. Its response is read strictly, since a gap would look like loss. */
    public static <Q extends JsonRecord, R extends JsonRecord> RpcKind<Q, R> ofStep(
            String name, String step, Class<Q> request, Class<R> response) {
        return new RpcKind<>(name, step, Access.MEMBERS, request, json -> json.as(response));
    }

    /** Returns the JSON object that is sent for a request. */
    public JsonField arguments(Q request) {
        JsonField members = JsonField.root(JsonWriter.outline(request, false));
        return step.isEmpty() ? members : members.with("step", step);
    }

    public Q readRequest(JsonField arguments) {
        return JsonField.root(sanitize(arguments, 0)).asLenient(requestType);
    }

    /** Throws a {@code JsonFieldException} if the response to a step is malformed. */
    public R readResponse(JsonField response) {
        return responseReader.apply(JsonField.root(sanitize(response, 0)));
    }

    private static Object sanitize(JsonField field, int depth) {
        if (depth > MAX_DEPTH) {
            return Json.NULL;
        } else if (field.isObject()) {
            Map<String, Object> object = new LinkedHashMap<>();
            field.keys()
                    .forEach(key ->
                            object.put(LogMessageFormatter.singleLine(key), sanitize(field.get(key), depth + 1)));
            return object;
        } else if (field.isList()) {
            return field.list(element -> sanitize(element, depth + 1));
        } else if (field.isString()) {
            return LogMessageFormatter.singleLine(field.string());
        }
        return field.value().toString().startsWith("-") ? 0 : field.value();
    }
}
