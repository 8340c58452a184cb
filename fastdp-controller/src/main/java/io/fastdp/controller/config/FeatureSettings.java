package io.fastdp.controller.config;

import java.util.List;

/** The checked settings of the optional features. Each feature has one record, of a class of its own. Immutable. */
public record FeatureSettings(List<Record> all) {
    public FeatureSettings {
        all = List.copyOf(all);
    }

    public <C extends Record> C get(Class<C> type) {
        return all.stream().filter(type::isInstance).map(type::cast).findFirst().orElseThrow();
    }
}
