package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.fastdp.agent.status.AgentCounters;
import io.fastdp.agent.status.AgentCounters.Durations;
import io.fastdp.agent.status.AgentCounters.Endpoints;
import io.fastdp.agent.status.AgentCounters.Flows;
import io.fastdp.agent.status.AgentCounters.Sleeve;
import io.fastdp.agent.status.AgentCounters.Upcalls;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.CapturedReport;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.policy.blocked.BlockedPort;
import io.fastdp.policy.blocked.DenyRule;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.fastdp.sleeve.forwarder.SleeveCounters.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class MetricsPageTest {
    static final ProcessMetrics PROCESS = new ProcessMetrics(1, 2, 3, 4, 5, 6, 7, 8, 9.5, 10);

    @Test
    void weaveNetsMetricNamesArePresent() {
        String page = MetricsPage.text(CapturedReport.status(1), counters(), PROCESS);

        assertThat(page.lines())
                .contains(
                        "# TYPE weave_connections gauge",
                        "weave_connections{encryption=\"\",state=\"established\",type=\"fastdp\"} 1.0",
                        "weave_connections{encryption=\"yes\",state=\"established\",type=\"fastdp\"} 0.0",
                        "weave_connections{encryption=\"\",state=\"failed\",type=\"unknown\"} 1.0",
                        "weave_connections{encryption=\"\",state=\"connecting\",type=\"unknown\"} 1.0",
                        "# TYPE weave_connection_terminations_total counter",
                        "weave_connection_terminations_total 0.0",
                        "weave_flows 22.0")
                .noneMatch(line -> line.contains("state=\"pending\""));
    }

    @Test
    void oursAreThere() {
        String page = MetricsPage.text(CapturedReport.status(1), counters(), PROCESS);

        assertThat(page.lines())
                .contains(
                        "fastdp_upcalls_total 11.0",
                        "fastdp_misses_total 12.0",
                        "fastdp_upcalls_lost_total 13.0",
                        "fastdp_upcalls_malformed_total 14.0",
                        "fastdp_misses_unflowed_total 15.0",
                        "fastdp_misses_from_strangers_total 16.0",
                        "fastdp_flows_wanted 21.0",
                        "fastdp_flows_installed 22.0",
                        "fastdp_flows_programmed_total 23.0",
                        "fastdp_flows_deleted_total 24.0",
                        "fastdp_flow_errors_total 25.0",
                        "fastdp_drift_repaired_total 26.0",
                        "fastdp_foreign_flows_total 27.0",
                        "fastdp_flow_programming_seconds_total 2.5",
                        "fastdp_endpoints{where=\"local\"} 31.0",
                        "fastdp_endpoints{where=\"remote\"} 32.0",
                        "fastdp_mac_moves_total 33.0",
                        "fastdp_cni_add_seconds_bucket{le=\"0.03\"} 1",
                        "fastdp_cni_add_seconds_bucket{le=\"0.07\"} 2",
                        "fastdp_cni_add_seconds_count 2",
                        "fastdp_cni_add_seconds_sum 0.061",
                        "fastdp_key_renewals_total 34.0",
                        "fastdp_sleeve_packets_total{direction=\"received\"} 41.0",
                        "fastdp_sleeve_bytes_total{direction=\"received\"} 42.0",
                        "fastdp_sleeve_frames_total{direction=\"received\"} 43.0",
                        "fastdp_sleeve_packets_total{direction=\"sent\"} 44.0",
                        "fastdp_sleeve_bytes_total{direction=\"sent\"} 45.0",
                        "fastdp_sleeve_frames_total{direction=\"sent\"} 46.0",
                        "fastdp_sleeve_captured_frames_total 47.0",
                        "fastdp_sleeve_delivered_frames_total 48.0",
                        "fastdp_sleeve_connections{reason=\"not_received\"} 50.0",
                        "fastdp_sleeve_connections{reason=\"silence\"} 0.0",
                        "fastdp_sleeve_drops_total{reason=\"replayed\"} 49.0",
                        "fastdp_sleeve_drops_total{reason=\"loop\"} 0.0",
                        "fastdp_heap_used_bytes 1.0",
                        "fastdp_threads 3.0",
                        "process_resident_memory_bytes 4.0",
                        "process_open_fds 5.0",
                        "process_virtual_memory_bytes 7.0",
                        "process_max_fds 8.0",
                        "process_cpu_seconds_total 9.5",
                        "process_start_time_seconds 10.0",
                        "fastdp_http_requests_total 6.0");
    }

    static PolicyStatus policies() {
        return new PolicyStatus(
                "in force",
                Optional.empty(),
                List.of(),
                5,
                4,
                2,
                3,
                new PolicyStatus.Counts(
                        61,
                        62,
                        63,
                        64,
                        Map.of("refuse-ingress", 65L),
                        Map.of(new BlockedPort("TCP", 5432), 66L),
                        Map.of(new DenyRule("Admin", "nodes", "egress", "all"), 67L),
                        new PolicyStatus.Names(68, 69)));
    }

    @Test
    void networkPoliciesAreThereWhereTheAgentEnforcesThem() {
        assertThat(MetricsPage.text(
                                new StatusBuilder(CapturedReport.status(1))
                                        .with(policies())
                                        .build(),
                                counters(),
                                PROCESS)
                        .lines())
                .contains(
                        "fastdp_policies 5.0",
                        "fastdp_policies_isolating 4.0",
                        "fastdp_policies_in_force 1.0",
                        "fastdp_policy_mistakes 2.0",
                        "fastdp_policy_pods_waiting 3.0",
                        "fastdp_policy_changes_total 61.0",
                        "fastdp_policy_refusals_total 62.0",
                        "fastdp_policy_repairs_total 63.0",
                        "fastdp_policy_faults_total 64.0",
                        "fastdp_policy_dropped_packets_total{reason=\"refuse-ingress\"} 65.0",
                        "fastdp_policy_denied_connections_total{direction=\"egress\",policy=\"nodes\",rule=\"all\",tier=\"Admin\"} 67.0",
                        "fastdp_policy_name_addresses 68.0",
                        "fastdp_policy_name_evictions_total 69.0",
                        "weavenpc_blocked_connections_total{dport=\"5432\",protocol=\"tcp\"} 66.0",
                        "weavenpc_policy_enforcement_errors 126.0");
        assertThat(MetricsPage.text(CapturedReport.status(1), counters(), PROCESS))
                .doesNotContain("polic", "weavenpc");
    }

    @Test
    void thisProcessIsKnown() {
        ProcessMetrics now = ProcessMetrics.now(0);

        assertThat(now.virtual()).isPositive();
        assertThat(now.mostFiles()).isPositive();
        assertThat(now.cpuSeconds()).isPositive();
        assertThat(now.startedAt()).isGreaterThan(1_600_000_000);
    }

    @Test
    void peersThatAreHeldAreCounted() {
        AgentStatus status = CapturedReport.withHeldPeer(CapturedReport.status(1));

        assertThat(MetricsPage.text(status, counters(), PROCESS).lines()).contains("fastdp_peers_held 1.0");
        assertThat(MetricsPage.text(CapturedReport.status(1), counters(), PROCESS)
                        .lines())
                .contains("fastdp_peers_held 0.0");
    }

    @Test
    void flowsAreAbsentWithoutADatapath() {
        String page = MetricsPage.text(StatusBuilder.STARTING, AgentCounters.ZERO, PROCESS);

        assertThat(page).doesNotContain("weave_flows");
    }

    @Test
    void thisProcessWeighsSomething() {
        ProcessMetrics now = ProcessMetrics.now(0);

        assertThat(now.resident()).isGreaterThan(now.heapUsed() / 2).isPositive();
        assertThat(now.threads()).isPositive();
        assertThat(now.openFiles()).isPositive();
    }

    static AgentCounters counters() {
        return new AgentCounters(
                new Upcalls(11, 12, 13, 14, 15, 16),
                new Flows(21, 22, 23, 24, 25, 26, 27, Duration.ofMillis(2500)),
                new AgentCounters.Tunnels(28, 29, OptionalLong.of(47)),
                new Endpoints(31, 32, 33),
                34,
                new Sleeve(
                        new Traffic(41, 42, 43),
                        new Traffic(44, 45, 46),
                        47,
                        48,
                        ImmutableMap.of("not_received", 50L, "silence", 0L),
                        ImmutableMap.of("replayed", 49L, "loop", 0L)),
                Durations.NONE.with(Duration.ofMillis(30)).with(Duration.ofMillis(31)),
                0,
                List.of(0.05, 0.25));
    }
}
