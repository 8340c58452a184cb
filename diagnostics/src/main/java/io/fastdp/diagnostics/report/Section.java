package io.fastdp.diagnostics.report;

import io.fastdp.base.json.JsonField;
import java.util.Map;

/**
 * Declares a typed member that a feature adds to a JSON object of the core, such as the agent's report.
 *
 * @param key the member's name
 */
public record Section<R>(String key, Class<R> type) {
    public Sections with(R value) {
        return new Sections(Map.of(key, JsonField.root(value)));
    }
}
