package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.direct.path.TunnelReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectRoutingMetricsTest {
    private final String metrics = text(DirectStatuses.with(
            DirectStatuses.direct(2, false),
            DirectStatuses.direct(3, false),
            DirectStatuses.tunnelled(2, true, TunnelReason.PROBES_LOST)));

    @Test
    void pathsAreCountedByIpVersionAndState() {
        assertThat(metrics.lines())
                .contains(
                        "fastdp_direct_paths{ip_version=\"4\",state=\"direct\"} 2.0",
                        "fastdp_direct_paths{ip_version=\"4\",state=\"probes_lost\"} 0.0",
                        "fastdp_direct_paths{ip_version=\"6\",state=\"probes_lost\"} 1.0");
    }

    @Test
    void trafficStaysCountedAfterItsPathsHaveEnded() {
        AgentStatus withoutPaths = DirectStatuses.with();

        assertThat(text(withoutPaths).lines())
                .contains(
                        "fastdp_direct_sent_packets_total 10.0",
                        "fastdp_direct_sent_bytes_total 15000.0",
                        "fastdp_direct_received_packets_total 7.0",
                        "fastdp_direct_received_bytes_total 9000.0");
        assertThat(FeatureSnapshot.all(withoutPaths))
                .singleElement()
                .extracting(FeatureSnapshot::plottedOctets)
                .isEqualTo(Map.of("directReceived", 9000L, "directSent", 15_000L));
    }

    @Test
    void anAgentWithoutTheFlagHasNone() {
        assertThat(text(DirectStatuses.withoutFlag())).doesNotContain("fastdp_direct");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alerts.yaml", "dashboard.json"})
    void monitoringAsksOnlyForMetricsThatExist(String file) throws IOException {
        String queries = Files.readString(Path.of("../deploy/monitoring", file));

        assertThat(Pattern.compile("fastdp_direct_\\w+")
                        .matcher(queries)
                        .results()
                        .map(MatchResult::group))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(metrics).contains("# TYPE " + name + " "));
    }

    private static String text(AgentStatus status) {
        return MetricsPage.text(status, MetricsPageTest.counters(), MetricsPageTest.PROCESS);
    }
}
