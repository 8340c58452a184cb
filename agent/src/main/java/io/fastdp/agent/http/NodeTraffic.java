package io.fastdp.agent.http;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.host.DeviceCounters;
import io.fastdp.feature.Metrics;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The octets that this node's containers have exchanged with other nodes. Immutable.
 *
 * @param octets by the names of {@link io.fastdp.feature.FeatureStatus#plottedOctets}. The tunnels' are missing if the
 *     devices' counters cannot be read, because a part of the traffic would pass for all of it
 */
record NodeTraffic(Map<String, Long> octets) {
    private static final Map<String, String> DIRECT = Map.of("received", "directReceived", "sent", "directSent");

    static NodeTraffic read(AgentStatus status) {
        Map<String, Long> octets = new HashMap<>();
        FeatureSnapshot.all(status)
                .forEach(feature ->
                        feature.plottedOctets().forEach((name, count) -> octets.merge(name, count, Long::sum)));
        List<DeviceCounters> devices = devicesToOtherNodes();
        for (DeviceCounters device : devices) {
            octets.merge("received", device.received().bytes(), Long::sum);
            octets.merge("sent", device.sent().bytes(), Long::sum);
        }
        if (devices.isEmpty()) {
            octets.keySet().removeAll(DIRECT.keySet());
        }
        return new NodeTraffic(octets);
    }

    private static List<DeviceCounters> devicesToOtherNodes() {
        try {
            return DeviceCounters.read().stream()
                    .filter(device ->
                            device.name().equals(DeviceNames.ROUTER_PORT) || DeviceNames.isTunnel(device.name()))
                    .toList();
        } catch (IOException | NumberFormatException e) {
            return List.of();
        }
    }

    /** The web page plots the sum of all paths. */
    Map<String, Long> plotted() {
        Map<String, Long> plotted = new HashMap<>(octets);
        DIRECT.forEach((total, direct) -> {
            plotted.computeIfPresent(total, (name, count) -> count + octets.getOrDefault(direct, 0L));
            plotted.remove(direct);
        });
        return plotted;
    }

    MetricSnapshot metric() {
        Map<Labels, Long> series = new HashMap<>();
        DIRECT.forEach((direction, direct) -> {
            if (octets.containsKey(direction)) {
                series.put(Labels.of("direction", direction, "path", "tunnel"), octets.get(direction));
            }
            series.put(Labels.of("direction", direction, "path", "direct"), octets.getOrDefault(direct, 0L));
        });
        return Metrics.counter(
                "fastdp_traffic_bytes", "Bytes exchanged with other nodes' containers, by path.", series);
    }
}
