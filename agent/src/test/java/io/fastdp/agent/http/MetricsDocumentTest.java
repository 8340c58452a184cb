package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.CapturedReport;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.controller.membership.PasswordRotation;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.GuestReport;
import io.fastdp.diagnostics.report.IsolationReport;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.dns.DnsStatus;
import io.fastdp.ebpf.CacheStatus;
import io.fastdp.ebpf.CacheTraffic;
import io.fastdp.fixed.FixedStatus;
import io.fastdp.flows.FlowHistoryReport;
import io.fastdp.guard.GuardStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.nat.NatStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Operators learn of a metric from docs/reference/metrics.md: it lists all of them, and none that does not exist. */
class MetricsDocumentTest {
    private static final Path PAGE = Path.of("../docs/reference/metrics.md");
    private static final Pattern LISTED = Pattern.compile(
            "`((?:weave_connection|weave_dns|weave_flows|weave_ip|weave_max_ips|weavenpc_|fastdp_|process_)[a-z_]*)[`{]");

    /** The cells are one or more names with their labels, the type, and the meaning. */
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (`[^|\\n]+`) \\| ([a-z]+) \\| [^|\\n]+ \\|$");

    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE ([a-z_]+) ([a-z]+)$");

    @Test
    void thePageNamesExactlyTheMetricsThatExist() throws IOException {
        Set<String> listed = LISTED.matcher(Files.readString(PAGE))
                .results()
                .map(result -> result.group(1))
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(listed).isEqualTo(namesIn(allMetrics()));
    }

    @Test
    void eachMetricHasOneRowWithItsTypeAndMeaning() throws IOException {
        List<String> rows = ROW.matcher(Files.readString(PAGE))
                .results()
                .flatMap(row -> LISTED.matcher(row.group(1)).results().map(name -> name.group(1) + " " + row.group(2)))
                .toList();

        assertThat(rows)
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(new TreeSet<>(namesWithTypes(TYPE, allMetrics())));
    }

    private static List<String> namesWithTypes(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(result -> result.group(1) + " " + result.group(2))
                .toList();
    }

    /** The metrics of two agents, because no single agent has them all. */
    private static String allMetrics() {
        String metrics = MetricsPage.text(
                new StatusBuilder(CapturedReport.withHeldPeer(CapturedReport.status(1)))
                        .with(MetricsPageTest.policies())
                        .with(new CacheStatus(
                                CacheStatus.State.ON,
                                Optional.empty(),
                                1,
                                0,
                                List.of(),
                                List.of(),
                                false,
                                CacheTraffic.NONE))
                        .with(new PasswordRotation.Status(List.of()))
                        .with(new IsolationReport(List.of()))
                        .with(new NatStatus(Optional.empty(), Map.of()))
                        .with(MulticastStatuses.small()
                                .feature(MulticastStatus.class)
                                .orElseThrow())
                        .with(DirectStatuses.with()
                                .feature(DirectRoutingStatus.class)
                                .orElseThrow())
                        .build(),
                MetricsPageTest.counters(),
                MetricsPageTest.PROCESS);

        DataPathReport tunnels = new DataPathReport(DataPathReport.Type.VXLAN, List.of());
        DnsStatus names = new DnsStatus("weave.local.", Optional.empty(), List.of(), 1, 0, 0, List::of, List.of());
        return metrics
                + MetricsPage.text(
                        StatusBuilder.ready()
                                .with(tunnels)
                                .with(names)
                                .with(new GuestReport(List.of(), List.of()))
                                .with(new FlowHistoryReport(0, 0, Optional.empty()))
                                .with(new FixedStatus(Cidr.parse("10.47.0.0/16"), List.of(), Optional.empty()))
                                .failures(Map.of("fixed", 0L))
                                .with(new GuardStatus(GuardStatus.State.ON, Map.of()))
                                .build(),
                        MetricsPageTest.counters(),
                        MetricsPageTest.PROCESS);
    }

    /** A histogram counts as one. */
    private static Set<String> namesIn(String metrics) {
        return Pattern.compile("^([a-z_]+?)(?:(?<=_seconds)_(?:bucket|count|sum))?[ {]", Pattern.MULTILINE)
                .matcher(metrics)
                .results()
                .map((MatchResult result) -> result.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
