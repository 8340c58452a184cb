package io.fastdp.tests.deploy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * The Prometheus alert rules and the Grafana dashboard in {@code deploy/}.
 *
 * @param alerts as Prometheus reads them
 * @param dashboard as Grafana reads it
 */
public record Monitoring(JsonNode alerts, JsonNode dashboard) {
    static final Path FOLDER = Manifest.DEPLOY.resolve("monitoring");

    /** What Prometheus knows by itself has no such name. */
    private static final Pattern METRIC = Pattern.compile("\\b(?:fastdp|weave|weavenpc|process)_[a-z_]+\\b");

    /** The ones in {@code deploy/}. */
    public static Monitoring ours() throws IOException {
        return new Monitoring(
                new YAMLMapper().readTree(FOLDER.resolve("alerts.yaml").toFile()),
                new ObjectMapper().readTree(FOLDER.resolve("dashboard.json").toFile()));
    }

    List<String> queries() {
        List<String> queries = new ArrayList<>(alerts.findValuesAsString("expr"));
        // As Grafana fills them in.
        dashboard
                .findValuesAsString("expr")
                .forEach(query ->
                        queries.add(query.replace("$__rate_interval", "5m").replace("$instance", ".*")));
        return queries;
    }

    /** All metrics that are asked for. */
    public Set<String> metrics() {
        Set<String> names = new TreeSet<>();
        queries()
                .forEach(query ->
                        METRIC.matcher(query).results().map(MatchResult::group).forEach(names::add));
        return names;
    }
}
