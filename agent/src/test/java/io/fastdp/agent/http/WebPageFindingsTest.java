package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.NodeFindings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.POJONode;

class WebPageFindingsTest {
    private static final Set<Problem.Key> HEALTHY = Set.of();
    private static final Problem.Key UNCONNECTED = new Problem.Key(ProblemCode.CONNECTION_FAILED, "");
    private static final Finding FAULT =
            new Finding(Finding.Severity.ERROR, "weave is down", Optional.empty(), "repair it", List.of(), List.of());

    private final Queue<Runnable> started = new ArrayDeque<>();
    private Duration now = Duration.ZERO;
    private Duration takes = Duration.ofSeconds(2);
    private int runs;

    private final WebPageFindings findings = new WebPageFindings(this::run, started::add, () -> now);

    private NodeFindings run() {
        runs++;
        now = now.plus(takes);
        return new NodeFindings(
                List.of(new Finding(
                        Finding.Severity.ERROR, "fault " + runs, Optional.empty(), "repair it", List.of(), List.of())),
                List.of());
    }

    @Test
    void doctorRunsOnceAMinuteHoweverOftenThePageIsRequested() {
        for (int second = 0; second < 120; second++) {
            ask(HEALTHY);
            now = now.plusSeconds(1);
        }

        assertThat(runs).isEqualTo(2);
    }

    @Test
    void doctorRunsSoonerWhenProblemsChange() {
        ask(HEALTHY);
        now = now.plusSeconds(45);
        ask(HEALTHY);
        assertThat(runs).isEqualTo(1);

        ask(Set.of(UNCONNECTED));

        assertThat(runs).isEqualTo(2);
        assertThat(findings.covers(UNCONNECTED)).isTrue();
    }

    @Test
    void slowDoctorRunsLessOften() {
        takes = Duration.ofSeconds(9);
        ask(HEALTHY);

        now = now.plusSeconds(170);
        ask(Set.of(UNCONNECTED));
        assertThat(runs).isEqualTo(1);
        now = now.plusSeconds(15);
        ask(Set.of(UNCONNECTED));
        assertThat(runs).isEqualTo(2);
    }

    @Test
    void onlyOneDoctorRunsAtATime() {
        findings.refreshIfDue(HEALTHY);
        findings.refreshIfDue(Set.of(UNCONNECTED));

        assertThat(started).hasSize(1);
    }

    @Test
    void failedDoctorIsReportedAndCanRunAgain() {
        WebPageFindings failing = new WebPageFindings(
                () -> {
                    throw new IllegalStateException("no netlink");
                },
                Runnable::run,
                () -> now);

        failing.refreshIfDue(HEALTHY);

        assertThat(JsonWriter.compact(
                        failing.fields(finding -> Optional.empty()).get("unseen")))
                .isEqualTo("[\"this node: java.lang.IllegalStateException: no netlink\"]");
        assertThat(JsonWriter.compact(
                        failing.fields(finding -> Optional.empty()).get("looking")))
                .isEqualTo("false");
    }

    @Test
    void partialScanKeepsEarlierFindings() {
        Queue<NodeFindings> seen = new ArrayDeque<>(List.of(
                new NodeFindings(List.of(FAULT), List.of()),
                new NodeFindings(List.of(), List.of("devices: no answer in time"), true),
                new NodeFindings(List.of(), List.of("devices: no answer in time"), true),
                new NodeFindings(List.of(), List.of())));
        WebPageFindings page = new WebPageFindings(seen::remove, Runnable::run, () -> now);

        List<Integer> shown = new ArrayList<>();
        while (!seen.isEmpty()) {
            page.refreshIfDue(Set.of(UNCONNECTED));
            shown.add(((List<?>)
                            ((POJONode) page.fields(finding -> Optional.empty()).get("findings")).getPojo())
                    .size());
            now = now.plusSeconds(61);
        }

        assertThat(shown).containsExactly(1, 1, 1, 0);
    }

    @Test
    void partialScanDoesNotHideAProblem() {
        WebPageFindings page = new WebPageFindings(
                () -> new NodeFindings(List.of(), List.of("agent's report: no answer in time"), true),
                Runnable::run,
                () -> now);

        page.refreshIfDue(Set.of(UNCONNECTED));

        assertThat(page.covers(UNCONNECTED)).isFalse();
    }

    private void ask(Set<Problem.Key> problems) {
        findings.refreshIfDue(problems);
        started.forEach(Runnable::run);
        started.clear();
    }
}
