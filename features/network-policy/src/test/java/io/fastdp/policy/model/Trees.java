package io.fastdp.policy.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.json.Json;
import java.io.IOException;
import java.util.Map;

/** Builds JSON trees as the API client delivers them, from text in which single quotes stand for double quotes. */
public final class Trees {
    private Trees() {}

    public static Map<String, Object> tree(String json) {
        try {
            return Json.read(json.replace('\'', '"').getBytes(UTF_8));
        } catch (IOException e) {
            throw new IllegalArgumentException(json, e);
        }
    }

    /** A policy of the namespace "shop" with this spec. */
    public static Map<String, Object> policy(String name, String spec) {
        return tree("{'metadata': {'namespace': 'shop', 'name': '" + name + "'}, 'spec': " + spec + "}");
    }
}
