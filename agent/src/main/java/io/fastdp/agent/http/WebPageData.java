package io.fastdp.agent.http;

import io.fastdp.agent.feature.FeatureSnapshot;
import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ProblemCollector;
import io.fastdp.base.json.Json;
import io.fastdp.base.log.Problem;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.docker.DockerStatus;
import io.fastdp.docker.WebPageNetworks;
import io.fastdp.ipam.AllocatorStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Builds the JSON data that the web status page displays. Times are Unix time in seconds. */
record WebPageData(AgentStatus status, MetricsHistory history, WebPageFindings findings, NodeTable members) {
    /** @param hang present if the agent is hung and must be restarted */
    ObjectNode all(Optional<String> hang, Instant now) {
        RouterReport.Settings settings = status.router().settings();
        ObjectNode all = Json.object()
                .put("time", now.getEpochSecond())
                .put("version", status.version())
                .put("name", settings.name())
                .put("nickname", settings.nickName())
                .put("ready", status.ready())
                .put("encryption", settings.encryption().orElseThrow())
                .putPOJO("problems", problems(hang))
                .putPOJO("doctor", findings.fields(this::since))
                .putPOJO("nodes", new WebPageNodeTable(status, history).all())
                .putPOJO("members", members.nodes())
                .putPOJO("attempts", attempts())
                .putPOJO("history", history.fields());
        status.router()
                .podMtu()
                .ifPresent(pod -> all.putPOJO(
                        "podMtu", Json.object().put("mtu", pod.mtu()).put("why", pod.reason())));
        status.host().rules().ifPresent(rules -> all.put("rules", rules.toString()));
        status.dataPath().fallbackDescription().ifPresent(type -> all.put("bridgeType", type));
        FeatureSnapshot.all(status).forEach(feature -> feature.webPage().forEach(all::putPOJO));
        status.host().ipam().ifPresent(ipam -> all.putPOJO("addresses", addresses(ipam)));

        status.feature(DockerStatus.class)
                .ifPresent(docker -> all.putPOJO(
                        "networks",
                        WebPageNetworks.of(docker, status.features().snapshots(), status.router())
                                .all()));
        return all;
    }

    /** The agent's problems that the doctor's findings do not already cover. */
    private List<ObjectNode> problems(Optional<String> hang) {
        List<ObjectNode> problems = new ArrayList<>();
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

    private static ObjectNode line(String severity, String text, Optional<Instant> since) {
        ObjectNode line = Json.object().put("severity", severity).put("what", text);
        since.ifPresent(time -> line.put("since", time.getEpochSecond()));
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
    private List<ObjectNode> attempts() {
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

    private ObjectNode attempt(ConnectionReport connection) {
        ObjectNode fields = Json.object()
                .put("address", connection.address())
                .put("state", connection.state().text())
                .put("info", connection.summary());
        history.since(MetricsSample.stateKey(connection)).ifPresent(time -> fields.put("since", time.getEpochSecond()));
        return fields;
    }

    private static ObjectNode addresses(AllocatorStatus ipam) {
        return Json.object()
                .put("summary", ipam.summary())
                .put("range", ipam.range().toString())
                .put("subnet", ipam.defaultSubnet().toString())
                .put("size", ipam.rangeSize())
                .put("used", ipam.active())
                .put("waiting", ipam.pendingAllocates().size());
    }
}
