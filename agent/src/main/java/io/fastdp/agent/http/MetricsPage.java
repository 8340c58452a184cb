package io.fastdp.agent.http;

import com.google.common.base.Ascii;
import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.agent.status.AgentCounters.Durations;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.IpamFormatter;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.feature.Metrics;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.sleeve.forwarder.SleeveCounters.Traffic;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Renders {@code /metrics} in the Prometheus text format. Weave Net's metrics keep their names, so that existing
 * dashboards work; new ones start with {@code fastdp_}.
 */
final class MetricsPage {
    static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();

    private final List<MetricSnapshot> metrics = new ArrayList<>();

    private MetricsPage() {}

    static String text(AgentStatus status, AgentCounters counters, ProcessMetrics process) {
        MetricsPage page = new MetricsPage();
        page.weaveNetMetrics(status, counters);
        page.upcalls(counters.upcalls());
        page.flows(counters.flows());
        if (status.dataPath().type() == DataPathReport.Type.VXLAN) {
            page.tunnels(counters.tunnels());
        }
        page.addresses(status);
        page.endpoints(counters.endpoints());
        page.counter("fastdp_key_renewals", "ESP keys renewed on a live connection.", counters.keyRenewals());
        page.sleeve(counters.sleeve());
        page.durations("fastdp_cni_add_seconds", "Duration of CNI ADD requests.", counters.cniAdds());
        page.gauge("fastdp_pods_refused", "Pods whose CNI ADD fails again and again.", counters.refusedPods());
        page.gauge(
                "fastdp_peers_held",
                "Disconnected peers to which traffic is still forwarded, as only their agent may be down.",
                status.router().heldPeers().size());
        status.router()
                .podMtu()
                .ifPresent(pod -> page.gauge("fastdp_pod_mtu_bytes", "MTU that new containers get.", pod.mtu()));
        page.gauge(
                "fastdp_failed_connections",
                "Failed connections, without those that a healthy mesh has.",
                status.router().connections().stream()
                        .filter(ConnectionReport::isFault)
                        .count());
        page.gauge(
                "fastdp_lossy_paths",
                "VXLAN paths from this node that keep losing packets.",
                counters.lossShares().size());
        page.gauge(
                "fastdp_worst_path_loss_ratio",
                "Share of lost heartbeats on the worst of the lossy paths.",
                counters.lossShares().stream().reduce(0.0, Math::max));
        page.metrics.add(peersReached(status.router()));
        page.metrics.add(NodeTraffic.read(status).metric());
        page.problems(status);
        page.metrics.add(InfoSnapshot.builder()
                .name("fastdp_build")
                .help("The agent's version.")
                .dataPoint(new InfoSnapshot.InfoDataPointSnapshot(Labels.of("version", status.version())))
                .build());
        FeatureSnapshot.all(status).forEach(feature -> page.metrics.addAll(feature.metrics()));
        page.metrics.add(Metrics.counter(
                "fastdp_task_failures",
                "Failures of the features' background tasks.",
                Metrics.by("task", status.features().failures())));
        page.process(process);
        return page.print();
    }

    private void problems(AgentStatus status) {
        Map<String, Long> counts = new HashMap<>();
        Stream.concat(
                        ProblemCollector.withNotReadyReason(status).stream().map(Problem::code),
                        status.health().hang().map(any -> ProblemCode.AGENT_HUNG).stream())
                .forEach(code -> counts.merge(Ascii.toLowerCase(code.name()), 1L, Long::sum));
        counts.putIfAbsent(Ascii.toLowerCase(ProblemCode.OTHER.name()), 0L); // A healthy agent has the metric too.
        gauge("fastdp_problems", "Problems that the status shows, by code.", "code", counts);
    }

    private void weaveNetMetrics(AgentStatus status, AgentCounters counters) {
        connections(status);
        counter(
                "weave_connection_terminations",
                "Number of peer connections terminated.",
                status.router().terminationCount());
        if (status.dataPath().type() == DataPathReport.Type.OPENVSWITCH) {
            gauge("weave_flows", "Number of FastDP flows.", counters.flows().installed());
        }
    }

    /** As in Weave Net: two series, encrypted and unencrypted, for every state and type that occurs. */
    private void connections(AgentStatus status) {
        Map<Labels, Long> counts = new HashMap<>();
        for (ConnectionReport connection : status.router().connections()) {
            String type = connection.overlay().orElse("unknown");
            Labels labels = Labels.of("state", connection.state().text(), "type", type);
            counts.merge(labels.add("encryption", "yes"), connection.encrypted() ? 1L : 0L, Long::sum);
            counts.merge(labels.add("encryption", ""), connection.encrypted() ? 0L : 1L, Long::sum);
        }
        metrics.add(Metrics.gauge("weave_connections", "Number of peer-to-peer connections.", counts));
    }

    private void upcalls(AgentCounters.Upcalls upcalls) {
        counter("fastdp_upcalls", "Upcalls received from the kernel.", upcalls.received());
        counter("fastdp_misses", "Packets that matched no flow.", upcalls.misses());
        counter("fastdp_upcalls_lost", "Packets lost between kernel and agent.", upcalls.lost());
        counter("fastdp_upcalls_malformed", "Upcalls that could not be decoded.", upcalls.malformed());
        counter(
                "fastdp_misses_unflowed",
                "Misses that got no reactive flow because the limit of such flows was reached.",
                upcalls.unflowed());
        counter(
                "fastdp_misses_from_strangers",
                "Encapsulated frames dropped because their sender is not a neighbour.",
                upcalls.unknownSenders());
    }

    private void tunnels(AgentCounters.Tunnels tunnels) {
        gauge("fastdp_vxlan_devices_wanted", "VXLAN devices the agent wants in the kernel.", tunnels.wanted());
        gauge("fastdp_vxlan_devices_working", "VXLAN devices that carry frames.", tunnels.working());
        tunnels.refused()
                .ifPresent(packets -> counter(
                        "fastdp_vxlan_refused_packets",
                        "VXLAN packets dropped because their sender is not a neighbour.",
                        packets));
    }

    private void flows(AgentCounters.Flows flows) {
        gauge("fastdp_flows_wanted", "Flows the agent wants in the kernel.", flows.wanted());
        gauge("fastdp_flows_installed", "Flows known to be in the kernel.", flows.installed());
        counter("fastdp_flows_programmed", "Flow writes.", flows.programmed());
        counter("fastdp_flows_deleted", "Flow deletions.", flows.deleted());
        counter("fastdp_flow_errors", "Flow writes and deletions that the kernel rejected.", flows.errors());
        counter(
                "fastdp_drift_repaired",
                "Differences between wanted and actual flows repaired.",
                flows.driftRepaired());
        counter(
                "fastdp_foreign_flows",
                "Flows of other programs that were removed from the datapath.",
                flows.foreign());
        counter(
                "fastdp_flow_programming_seconds",
                "Time spent reconciling the kernel's flows.",
                flows.programming().toNanos() / 1e9);
    }

    /** Reports zeros if IPAM is off; Weave Net fails the whole request in that case. */
    private void addresses(AgentStatus status) {
        long used = status.host().ipam().map(AllocatorStatus::active).orElse(0L);
        gauge("weave_ips", "Number of IP addresses.", "state", Map.of("local-used", used));
        ipam(status, "weave_max_ips", "Size of IP address space used by allocator.", AllocatorStatus::rangeSize);
        ipam(
                status,
                "weave_ipam_unreachable_count",
                "Number of peers that own address space and cannot be reached.",
                IpamFormatter::unreachableOwners);
        ipam(
                status,
                "weave_ipam_unreachable_percentage",
                "Percentage of the address space that unreachable peers own.",
                IpamFormatter::unreachablePercentage);
        ipam(
                status,
                "weave_ipam_pending_allocates",
                "Number of pending allocates.",
                ipam -> ipam.pendingAllocates().size());
        ipam(
                status,
                "weave_ipam_pending_claims",
                "Number of pending claims.",
                ipam -> ipam.pendingClaims().size());
    }

    private void ipam(AgentStatus status, String name, String help, ToDoubleFunction<AllocatorStatus> value) {
        gauge(name, help, status.host().ipam().map(value::applyAsDouble).orElse(0.0));
    }

    private void endpoints(AgentCounters.Endpoints endpoints) {
        Map<String, Long> counts = Map.of("local", endpoints.local(), "remote", endpoints.remote());
        gauge("fastdp_endpoints", "Endpoints known, on this node and announced by others.", "where", counts);
        counter("fastdp_mac_moves", "MAC addresses that moved to another peer.", endpoints.moves());
    }

    private void sleeve(AgentCounters.Sleeve sleeve) {
        traffic("fastdp_sleeve_packets", "UDP packets of sleeve.", sleeve, Traffic::packets);
        traffic("fastdp_sleeve_bytes", "UDP payload bytes of sleeve.", sleeve, Traffic::octets);
        traffic("fastdp_sleeve_frames", "Frames in sleeve packets, including control frames.", sleeve, Traffic::frames);
        counter("fastdp_sleeve_captured_frames", "Frames that sleeve captured from containers.", sleeve.captured());
        counter("fastdp_sleeve_delivered_frames", "Frames that sleeve delivered to containers.", sleeve.delivered());
        gauge(
                "fastdp_sleeve_connections",
                "Connections that use sleeve, by fallback reason.",
                "reason",
                sleeve.links());
        counter("fastdp_sleeve_drops", "Frames and packets that sleeve dropped, by reason.", "reason", sleeve.drops());
    }

    private void traffic(String name, String help, AgentCounters.Sleeve sleeve, ToLongFunction<Traffic> value) {
        long received = value.applyAsLong(sleeve.received());
        counter(name, help, "direction", Map.of("received", received, "sent", value.applyAsLong(sleeve.sent())));
    }

    private void process(ProcessMetrics process) {
        gauge("fastdp_heap_used_bytes", "Java heap in use.", process.heapUsed());
        gauge("fastdp_heap_committed_bytes", "Java heap committed.", process.heapCommitted());
        gauge("fastdp_threads", "Threads of the agent.", process.threads());
        gauge("process_resident_memory_bytes", "Resident memory size in bytes.", process.resident());
        gauge("process_open_fds", "Number of open file descriptors.", process.openFiles());
        gauge("process_virtual_memory_bytes", "Virtual memory size in bytes.", process.virtual());
        gauge("process_max_fds", "Maximum number of open file descriptors.", process.mostFiles());
        gauge(
                "process_start_time_seconds",
                "Start time of the process since unix epoch in seconds.",
                process.startedAt());
        counter("process_cpu_seconds", "Total user and system CPU time spent in seconds.", process.cpuSeconds());
        counter("fastdp_http_requests", "HTTP requests answered.", process.httpRequests());
    }

    private void durations(String name, String help, Durations durations) {
        metrics.add(HistogramSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(Durations.BOUNDS, durations.counts()))
                        .sum(durations.sum().toNanos() / 1e9)
                        .build())
                .build());
    }

    private void gauge(String name, String help, Number value) {
        metrics.add(Metrics.gauge(name, help, value));
    }

    private void gauge(String name, String help, String label, Map<String, Long> values) {
        metrics.add(Metrics.gauge(name, help, Metrics.by(label, values)));
    }

    private void counter(String name, String help, Number value) {
        metrics.add(Metrics.counter(name, help, value));
    }

    private void counter(String name, String help, String label, Map<String, Long> values) {
        metrics.add(Metrics.counter(name, help, Metrics.by(label, values)));
    }

    private String print() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            WRITER.write(out, new MetricSnapshots(metrics));
        } catch (IOException e) {
            throw new AssertionError("writing to a byte array cannot fail", e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    private static MetricSnapshot peersReached(RouterReport router) {
        List<RouterReport.UnicastRoute> routes = router.unicastRoutes().stream()
                .filter(route -> !route.dest().equals(router.name()))
                .toList();
        long relayed = routes.stream()
                .filter(route -> !route.via().equals(route.dest()))
                .count();
        long tunnelled = router.wireGuardConnections();
        long direct = Math.max(0, routes.size() - relayed - tunnelled);
        return Metrics.gauge(
                "fastdp_peers_reached",
                "Other nodes that traffic reaches, by path.",
                Metrics.by("path", Map.of("direct", direct, "wireguard", tunnelled, "relayed", relayed)));
    }
}
