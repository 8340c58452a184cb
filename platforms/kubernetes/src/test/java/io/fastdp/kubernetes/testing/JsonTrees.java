package io.fastdp.kubernetes.testing;

import io.fastdp.base.json.JsonField;
import java.util.List;
import java.util.Map;

/** Reads objects of any kind, as the fake API server stores them. A missing field reads as empty. */
public final class JsonTrees {
    private JsonTrees() {}

    public static Map<String, Object> object(Map<String, Object> of, String field) {
        return JsonField.root(of).get(field).optional(JsonField::members).orElse(Map.of());
    }

    public static List<Map<String, Object>> objects(Map<String, Object> of, String field) {
        return JsonField.root(of).get(field).listOrEmpty(JsonField::members);
    }

    public static String text(Map<String, Object> of, String field) {
        return of.get(field) instanceof String text ? text : "";
    }
}
