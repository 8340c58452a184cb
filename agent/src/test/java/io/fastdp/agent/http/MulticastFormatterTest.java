package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.text.StatusText;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.multicast.status.MulticastReport;
import io.fastdp.multicast.status.MulticastReport.FloodedPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MulticastFormatterTest {
    @Test
    void theOverviewHasOneLine() {
        assertThat(overview(MulticastStatuses.small()))
                .contains("      Multicast: snooping, 2 groups joined here, filtered to 3 of 4 peers\n");
        assertThat(overview(MulticastStatuses.large())).contains("not filtered by the kernel (EOPNOTSUPP)\n");
    }

    @Test
    void theDoctorReadsWhatTheReportSays() throws IOException {
        AgentStatus status = MulticastStatuses.of(
                LocalMembers.UNKNOWN, List.of(Subscription.everything(FloodReason.QUERIER)), Optional.of("EPERM"));

        assertThat(ReportReader.parse(report(status)).section(MulticastReport.SECTION))
                .contains(new MulticastReport(
                        Optional.of("EPERM"),
                        Optional.of(FloodReason.LEARNING),
                        new MulticastReport.Counts(0, 0, 10, 15_000, 80, 120_000, 1),
                        List.of(new FloodedPeer("00:00:00:00:00:02", "node2", FloodReason.QUERIER))));
    }

    @Test
    void theReportAndTheMetricsDoNotGrowWithTheGroups() {
        assertThat(report(MulticastStatuses.large()))
                .contains("\"Groups\":1000,")
                .hasSizeLessThan(10_000);
        assertThat(metrics(MulticastStatuses.large()))
                .hasLineCount((int) metrics(MulticastStatuses.small()).lines().count());
    }

    @Test
    void metricsCountGroupsPeersAndCopies() {
        assertThat(metrics(MulticastStatuses.small()).lines())
                .contains(
                        "fastdp_multicast_filter_working 1.0",
                        "fastdp_multicast_groups 2.0",
                        "fastdp_multicast_subscribers 3.0",
                        "fastdp_multicast_flooded{reason=\"not_announced\"} 0.0",
                        "fastdp_multicast_flooded_peers{reason=\"not_announced\"} 1.0",
                        "fastdp_multicast_flooded_peers{reason=\"querier\"} 0.0",
                        "fastdp_multicast_sent_packets_total 10.0",
                        "fastdp_multicast_sent_bytes_total 15000.0",
                        "fastdp_multicast_suppressed_packets_total 80.0",
                        "fastdp_multicast_suppressed_bytes_total 120000.0");
    }

    @Test
    void anAgentWithoutTheFlagMentionsNoMulticast() {
        AgentStatus status = DirectStatuses.withoutFlag();

        assertThat(overview(status) + report(status) + metrics(status)).doesNotContainIgnoringCase("multicast");
    }

    @Test
    void theDashboardAsksOnlyForMetricsThatExist() throws IOException {
        String metrics = metrics(MulticastStatuses.small());

        assertThat(Pattern.compile("fastdp_multicast_\\w+")
                        .matcher(Files.readString(Path.of("../deploy/monitoring/dashboard.json")))
                        .results()
                        .map(MatchResult::group))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(metrics).contains("# TYPE " + name + " "));
    }

    @Test
    void theApiPageExplainsEveryReason() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/api.md"));

        assertThat(FloodReason.values()).allSatisfy(reason -> assertThat(page).contains("| `" + reason.code() + "` |"));
    }

    private static String overview(AgentStatus status) {
        return StatusText.overview(status);
    }

    private static String report(AgentStatus status) {
        return JsonWriter.goCompact(ReportBuilder.withoutTables(status, List.of()));
    }

    private static String metrics(AgentStatus status) {
        return MetricsPage.text(status, MetricsPageTest.counters(), MetricsPageTest.PROCESS);
    }
}
