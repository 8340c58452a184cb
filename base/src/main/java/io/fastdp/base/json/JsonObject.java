package io.fastdp.base.json;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds a JSON object whose members are written in insertion order. Values are anything that {@link JsonWriter}
 * accepts. Not thread-safe.
 */
public final class JsonObject implements JsonRecord {
    private final Map<String, Object> members = new LinkedHashMap<>();

    /** Returns the members of a record, to which more can be added. */
    public static JsonObject of(JsonRecord record) {
        JsonObject object = new JsonObject();
        object.members.putAll(JsonField.root(JsonWriter.outline(record, false)).members());
        return object;
    }

    public JsonObject with(String name, Object value) {
        members.put(name, value);
        return this;
    }

    public JsonObject withNull(String name) {
        return with(name, Json.NULL);
    }

    /** Adds a list, or {@code null} if it is empty, as Go writes a nil slice. */
    public JsonObject withListOrNull(String name, List<?> list) {
        return list.isEmpty() ? withNull(name) : with(name, list);
    }

    public Optional<Object> value(String name) {
        return Optional.ofNullable(members.get(name));
    }

    /** Returns the members that are written, in order. */
    @JsonValue
    public Map<String, Object> entries() {
        return members;
    }

    /** Returns the object as compact JSON. */
    @Override
    public String toString() {
        return JsonWriter.compact(this);
    }
}
