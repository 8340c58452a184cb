package io.fastdp.feature;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.HashMap;
import java.util.Map;

/** Builds Prometheus gauges and counters. Pure. */
public final class Metrics {
    private Metrics() {}

    public static MetricSnapshot gauge(String name, String help, Number value) {
        return gauge(name, help, Map.of(Labels.EMPTY, value));
    }

    public static MetricSnapshot gauge(String name, String help, Map<Labels, ? extends Number> series) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(help);
        series.forEach((labels, value) -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                .value(value.doubleValue())
                .labels(labels)
                .build()));
        return gauge.build();
    }

    public static MetricSnapshot counter(String name, String help, Number value) {
        return counter(name, help, Map.of(Labels.EMPTY, value));
    }

    public static MetricSnapshot counter(String name, String help, Map<Labels, ? extends Number> series) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
        series.forEach((labels, value) -> counter.dataPoint(CounterDataPointSnapshot.builder()
                .value(value.doubleValue())
                .labels(labels)
                .build()));
        return counter.build();
    }

    /** One series for each value of a label. */
    public static Map<Labels, Long> by(String label, Map<String, Long> values) {
        Map<Labels, Long> series = new HashMap<>();
        values.forEach((key, value) -> series.put(Labels.of(label, key), value));
        return series;
    }
}
