package io.fastdp.agent.http.template;

import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.collect.Lists;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives a Go template ({@code fastdp report -f}) access to the report's fields, and prints them as Go would. Stateless.
 */
final class TemplateValues {
    /**
     * Weave Net's services that are absent from the report when disabled. A template may still refer to them, and gets
     * nil.
     */
    private static final Set<String> SERVICES = Set.of("IPAM", "DNS", "Proxy", "Plugin");

    /**
     * An object.
     *
     * @param all also has the empty lists that its JSON omits, because Go's struct has them
     */
    private record Fields(@JsonValue Map<?, ?> written, Map<?, ?> all) implements JsonRecord {
        Optional<Object> get(Object name) {
            return Optional.ofNullable(all.get(name)).map(value -> of(written.get(name), value));
        }
    }

    private TemplateValues() {}

    /** Returns a typed value as JSON has it: a record as an object, and an address as a string. */
    static Object of(Object value) {
        return of(JsonWriter.outline(value, false), JsonWriter.outline(value, true));
    }

    private static Object of(@Nullable Object written, Object all) {
        return written instanceof Map<?, ?> some && all instanceof Map<?, ?> every ? new Fields(some, every) : all;
    }

    /** A field of a value; absent if the value has no fields or not this one. */
    static Optional<Object> field(Object value, String name) {
        if (!(value instanceof Fields fields)) {
            return Optional.empty();
        }
        boolean root = fields.all().containsKey("VersionCheck");
        return fields.get(name).or(() -> root && SERVICES.contains(name) ? Optional.of(Json.NULL) : Optional.empty());
    }

    static boolean isNil(Object value) {
        return Json.NULL.equals(value);
    }

    /** The elements of a list, or the field values of an object; empty for anything else. */
    static Optional<List<Object>> elements(Object value) {
        if (value instanceof Fields fields) {
            return Optional.of(fields.written().keySet().stream()
                    .flatMap(name -> fields.get(name).stream())
                    .toList());
        }
        if (value instanceof List<?> list) {
            return Optional.of(Lists.transform(list, TemplateValues::of));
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
                .map(text -> value instanceof Fields ? "{" + text + "}" : "[" + text + "]")
                .orElseGet(value::toString);
    }
}
