package io.fastdp.kubernetes.objects;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A set of JSON field paths, such as {@code metadata.labels}, held as a tree. The JSON parser keeps the fields on these
 * paths and skips all others. Immutable.
 */
public final class JsonFieldFilter {
    /** All fields. */
    public static final JsonFieldFilter ALL = new JsonFieldFilter(Map.of());

    private static final Pattern DOT = Pattern.compile("(?<!\\\\)\\.");

    /** The wanted fields; if empty, all of them. */
    private final Map<String, JsonFieldFilter> fields;

    private JsonFieldFilter(Map<String, JsonFieldFilter> fields) {
        this.fields = fields;
    }

    /**
     * Selects the given fields, each with its whole subtree.
     *
     * @param paths such as {@code metadata.labels} and {@code spec.containers.ports}; a path applies to each
     *     element of a list. A dot in a field name is escaped with a backslash
     */
    public static JsonFieldFilter of(String... paths) {
        return of(List.of(paths));
    }

    /** Like {@link #of(String...)}, for a collection. */
    public static JsonFieldFilter of(Collection<String> paths) {
        Map<String, List<String>> below = new TreeMap<>();
        for (String path : paths) {
            String[] firstAndRest = DOT.split(path, 2);
            below.computeIfAbsent(firstAndRest[0].replace("\\.", "."), field -> new ArrayList<>())
                    .add(firstAndRest.length == 1 ? "" : firstAndRest[1]);
        }
        return new JsonFieldFilter(below.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, field -> field.getValue().contains("") ? ALL : of(field.getValue()))));
    }

    /** The wanted parts of a field; null if the field is not wanted. */
    @Nullable
    JsonFieldFilter below(String field) {
        return fields.isEmpty() ? this : fields.get(field);
    }
}
