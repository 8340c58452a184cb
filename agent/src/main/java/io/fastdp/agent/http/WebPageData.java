package io.fastdp.agent.http;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.json.JsonObject;
import io.fastdp.base.log.Problem;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.docker.DockerStatus;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.policy.blocked.BlockedPort;
import io.fastdp.policy.enforcement.PolicyStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds the JSON data that the web status page displays. Times are Unix time in seconds. */
record WebPageData(AgentStatus status, MetricsHistory history, WebPageFindings findings) {
    /** How many of the most frequently blocked ports are listed. */
    private static final int PORTS = 10;

    /** @param hang present if the agent is hung and must be restarted */
    JsonObject all(Optional<String> hang, Instant now) {
        RouterReport.Settings settings = status.router().settings();
        JsonObject all = new JsonObject()
                .with("time", now.getEpochSecond())
                .with("version", status.version())
                .with("name", settings.name())
                .with("nickname", settings.nickName())
                .with("ready", status.ready())
                .with("encryption", settings.encryption().orElseThrow())
                .with("problems", problems(hang))
                .with("doctor", findings.fields(this::since))
                .with("nodes", new WebPageNodeTable(status, history).all())
                .with("attempts", attempts())
                .with("history", history.fields());
        status.router()
                .podMtu()
                .ifPresent(pod -> all.with(
                        "podMtu", new JsonObject().with("mtu", pod.mtu()).with("why", pod.reason())));
        status.host().rules().ifPresent(rules -> all.with("rules", rules.toString()));
        status.dataPath().fallbackDescription().ifPresent(type -> all.with("bridgeType", type));
        FeatureSnapshot.all(status).forEach(feature -> feature.webPage().forEach(all::with));
        status.host().ipam().ifPresent(ipam -> all.with("addresses", addresses(ipam)));

        status.feature(DockerStatus.class)
                .ifPresent(docker -> all.with("networks", new WebPageNetworks(status, docker).all()));
        status.policies().ifPresent(policies -> all.with("policies", policies(policies)));
        return all;
    }

    /** The agent's problems that the doctor's findings do not already cover. */
    private List<JsonObject> problems(Optional<String> hang) {
        List<JsonObject> problems = new ArrayList<>();
        hang.ifPresent(why -> problems.add(line("critical", "the agent hangs: " + why, Optional.empty())));
        if (!status.health().started()) {
            problems.add(line("problem", "the agent is still starting", Optional.empty()));
        }
        // The reason why the node is not ready is shown even if the doctor finds nothing.
        Stream<Problem> obstacle = status.health().notReadyReason().stream()
                .filter(why -> !findings.covers(why.key()) || findings.isClear());
        Stream<Problem> others = ProblemCollector.of(status, ConnectionReport::summary).stream()
                .filter(problem -> !findings.covers(problem.key()));
        Stream.concat(obstacle, others)
                .forEach(problem -> problems.add(line("problem", problem.text(), history.since(problem.key()))));
        return problems;
    }

    private static JsonObject line(String severity, String text, Optional<Instant> since) {
        JsonObject line = new JsonObject().with("severity", severity).with("what", text);
        since.ifPresent(time -> line.with("since", time.getEpochSecond()));
        return line;
    }

    /**
     * When a finding began. The doctor often does not know, but the agent has seen the problem or the connection's
     * state begin.
     */
    private Optional<Instant> since(Finding finding) {
        return history.since(finding.key())
                .or(() -> status.router().connections().stream()
                        .filter(connection ->
                                finding.evidence().stream().anyMatch(line -> mentions(line, connection.address())))
                        .flatMap(connection -> history.since(MetricsSample.stateKey(connection)).stream())
                        .min(Comparator.naturalOrder()));
    }

    /** Whether a line contains an address with its port, whatever the words around it are. */
    private static boolean mentions(String line, String address) {
        return Pattern.compile("(?<!\\d)" + Pattern.quote(address) + "(?!\\d)")
                .matcher(line)
                .find();
    }

    /** The connection attempts that have reached no peer. */
    private List<JsonObject> attempts() {
        List<ConnectionReport> attempts = status.router().connections().stream()
                .filter(connection -> connection.attributes().isEmpty())
                .filter(connection -> !connection.isHarmless())
                .toList();
        Set<String> unreached = new HashSet<>();
        attempts.forEach(connection -> unreached.add(connection.address()));
        for (PeerReport peer : status.router().peers()) {
            if (!unreached.isEmpty()) {
                peer.links().forEach(link -> unreached.remove(link.address()));
            }
        }
        return attempts.stream()
                .filter(connection -> unreached.contains(connection.address()))
                .map(this::attempt)
                .toList();
    }

    private JsonObject attempt(ConnectionReport connection) {
        JsonObject fields = new JsonObject()
                .with("address", connection.address())
                .with("state", connection.state().text())
                .with("info", connection.summary());
        history.since(MetricsSample.stateKey(connection))
                .ifPresent(time -> fields.with("since", time.getEpochSecond()));
        return fields;
    }

    private static JsonObject addresses(AllocatorStatus ipam) {
        return new JsonObject()
                .with("summary", ipam.summary())
                .with("range", ipam.range().toString())
                .with("subnet", ipam.defaultSubnet().toString())
                .with("size", ipam.rangeSize())
                .with("used", ipam.active())
                .with("waiting", ipam.pendingAllocates().size());
    }

    private static JsonObject policies(PolicyStatus policies) {
        PolicyStatus.Counts counts = policies.counts();
        return new JsonObject()
                .with("summary", policies.described())
                .with("all", policies.policies())
                .with("isolating", policies.isolating())
                .with("mistakes", policies.errors())
                .with(
                        "dropped",
                        counts.dropped().entrySet().stream()
                                .filter(entry -> entry.getValue() > 0)
                                .sorted(Map.Entry.<String, Long>comparingByValue()
                                        .reversed())
                                .map(entry -> new JsonObject()
                                        .with("reason", entry.getKey())
                                        .with("packets", entry.getValue()))
                                .toList())
                .with(
                        "blocked",
                        counts.blocked().entrySet().stream()
                                .sorted(Map.Entry.<BlockedPort, Long>comparingByValue()
                                        .reversed())
                                .limit(PORTS)
                                .map(entry -> new JsonObject()
                                        .with("protocol", entry.getKey().protocol())
                                        .with("port", entry.getKey().port())
                                        .with("connections", entry.getValue()))
                                .toList());
    }
}
