package io.fastdp.agent.feature;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.json.Json;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureStatus;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.node.ObjectNode;

/** A feature that is on, with its part of the agent's status. Immutable. */
public record FeatureSnapshot<S>(Feature<?, S> feature, S snapshot, AgentStatus status) {
    /** In the order of {@link Features#ALL}. */
    public static List<FeatureSnapshot<?>> all(AgentStatus status) {
        List<FeatureSnapshot<?>> all = new ArrayList<>();
        Features.ALL.forEach(feature -> of(feature, status).ifPresent(all::add));
        return all;
    }

    private static <S> Optional<FeatureSnapshot<?>> of(Feature<?, S> feature, AgentStatus status) {
        return status.feature(feature.declaration().snapshot()).map(it -> new FeatureSnapshot<>(feature, it, status));
    }

    /** Returns a status whose health includes what its features' snapshots show. */
    public static AgentStatus withHealthOfFeatures(AgentStatus status) {
        AgentStatus.Health health = status.health();
        List<Problem> problems = new ArrayList<>();
        Optional<Problem> notReady = health.notReadyReason();
        for (FeatureSnapshot<?> each : all(status)) {
            problems.addAll(each.problems());
            notReady = notReady.or(each::whyNotReady);
        }
        problems.addAll(health.problems());
        return status.with(new AgentStatus.Health(health.started(), notReady, List.copyOf(problems), health.hang()));
    }

    /** The features' sections of the report. */
    public static Sections sections(AgentStatus status) {
        return all(status).stream().map(FeatureSnapshot::report).reduce(Sections.NONE, Sections::and);
    }

    public static Sections sectionsWithoutTables(AgentStatus status) {
        return all(status).stream().map(FeatureSnapshot::reportWithoutTables).reduce(Sections.NONE, Sections::and);
    }

    /** Returns the members that the features add to {@code GET /ip}. */
    public static ObjectNode addressListing(AgentStatus status) {
        ObjectNode members = Json.object();
        all(status).forEach(each -> each.addressListing().forEach(members::putPOJO));
        return members;
    }

    /** Returns what all features say about a connection. */
    public static Function<ConnectionReport, List<FeatureStatus.ConnectionNote>> connectionNotes(AgentStatus status) {
        var sources = all(status).stream().map(each -> each.connectionNotes()).toList();
        return connection ->
                sources.stream().map(each -> each.apply(connection)).toList();
    }

    public String label() {
        return feature.declaration().label();
    }

    public String summary() {
        return feature.summary(snapshot, status.router());
    }

    public Map<String, String> serviceLines() {
        return feature.serviceLines(snapshot);
    }

    private List<Problem> problems() {
        return feature.problems(snapshot);
    }

    private Optional<Problem> whyNotReady() {
        return feature.whyNotReady(snapshot);
    }

    public long blockedPackets() {
        return feature.blockedPackets(snapshot);
    }

    public List<MetricSnapshot> metrics() {
        return feature.metrics(snapshot);
    }

    public Map<String, Object> webPage() {
        return feature.webPage(snapshot, status.router());
    }

    public Map<String, Long> plottedOctets() {
        return feature.plottedOctets(snapshot);
    }

    private Sections report() {
        return feature.report(snapshot, status.router());
    }

    private Sections reportWithoutTables() {
        return feature.reportWithoutTables(snapshot, status.router());
    }

    private Map<String, Object> addressListing() {
        return feature.addressListing(snapshot);
    }

    private Function<ConnectionReport, FeatureStatus.ConnectionNote> connectionNotes() {
        return feature.connectionNotes(
                snapshot, status.host().ipv6().filter(Ipv6Range::only).isPresent());
    }
}
