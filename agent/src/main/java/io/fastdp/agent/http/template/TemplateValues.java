package io.fastdp.agent.http.template;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonObject;
import io.fastdp.base.json.JsonWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Gives a Go template ({@code fastdp report -f}) access to the report's fields, and prints them as Go would. Stateless.
 */
final class TemplateValues {
    /**
     * Weave Net's services that are absent from the report when disabled. A template may still refer to them, and gets
     * nil.
     */
    private static final Set<String> SERVICES = Set.of("IPAM", "DNS", "Proxy", "Plugin");

    private TemplateValues() {}

    /** A field of a value; absent if the value has no fields or not this one. */
    static Optional<Object> field(Object value, String name) {
        if (!(value instanceof JsonObject fields)) {
            return Optional.empty();
        }
        boolean root = fields.value("VersionCheck").isPresent();
        return fields.value(name)
                .map(TemplateValues::plain)
                .or(() -> root && SERVICES.contains(name) ? Optional.of(Json.NULL) : Optional.empty());
    }

    static boolean isNil(Object value) {
        return Json.NULL.equals(value);
    }

    /** The elements of a list, or the field values of an object; empty for anything else. */
    static Optional<List<Object>> elements(Object value) {
        if (value instanceof JsonObject fields) {
            return Optional.of(fields.entries().values().stream()
                    .map(TemplateValues::plain)
                    .toList());
        }
        if (value instanceof List<?> list) {
            return Optional.of(list.stream().map(TemplateValues::plain).toList());
        }
        return Optional.empty();
    }

    static boolean truth(Object value) {
        if (value instanceof Boolean truth) {
            return truth;
        }
        if (value instanceof Number number) {
            return number.doubleValue() != 0;
        }
        if (value instanceof String text) {
            return !text.isEmpty();
        }
        return !isNil(value) && !elements(value).map(List::isEmpty).orElse(false);
    }

    /** The value as Go prints it. */
    static String text(Object value) {
        if (isNil(value)) {
            return "<nil>";
        }
        return elements(value)
                .map(all -> all.stream().map(TemplateValues::text).collect(Collectors.joining(" ")))
                .map(text -> value instanceof JsonObject ? "{" + text + "}" : "[" + text + "]")
                .orElseGet(value::toString);
    }

    /** A template sees a typed value as JSON has it: a record as an object, and an address as a string. */
    private static Object plain(Object value) {
        boolean isPlain = value instanceof Number || value instanceof Boolean || value instanceof List;
        return isPlain || Json.NULL.equals(value) ? value : JsonWriter.convert(value);
    }
}
