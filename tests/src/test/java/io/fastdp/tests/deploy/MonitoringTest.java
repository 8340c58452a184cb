package io.fastdp.tests.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fastdp.netlink.KernelAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Checks the alert rules and the dashboard's queries with promtool. */
@Tag("slow")
class MonitoringTest {
    @TempDir
    private Path folder;

    private final Monitoring monitoring;

    MonitoringTest() throws IOException {
        monitoring = Monitoring.ours();
    }

    @Test
    void eachAlertComesWhereItShouldAndNowhereElse() throws Exception {
        Files.copy(Monitoring.FOLDER.resolve("alerts.yaml"), folder.resolve("alerts.yaml"));
        try (InputStream cases = MonitoringTest.class.getResourceAsStream("/alerts/alerts-test.yaml")) {
            Files.copy(cases, folder.resolve("alerts-test.yaml"));
        }

        promtool("check", "rules", "alerts.yaml");
        promtool("test", "rules", "alerts-test.yaml");

        assertThat(monitoring.alerts().findValuesAsString("alert"))
                .isNotEmpty()
                .allSatisfy(alert ->
                        assertThat(folder.resolve("alerts-test.yaml")).content().contains('"' + alert + '"'));
    }

    @Test
    void prometheusUnderstandsTheDashboard() throws Exception {
        List<Map<String, String>> rules = new ArrayList<>();
        for (String query : monitoring.queries()) {
            rules.add(Map.of("record", "query:" + rules.size(), "expr", query));
        }
        new YAMLMapper()
                .writeValue(
                        folder.resolve("queries.yaml").toFile(),
                        Map.of("groups", List.of(Map.of("name", "queries", "rules", rules))));

        assertThat(promtool("check", "rules", "queries.yaml")).contains(rules.size() + " rules found");
    }

    @Test
    void theChartBringsBothForPrometheusOperatorAndGrafana() throws IOException {
        Helm chart = new Helm(Manifest.DEPLOY.resolve("chart").toAbsolutePath().normalize());

        String rendered = chart.template()
                .withName("fastdp")
                .set("monitoring", true)
                .set("monitoringLabels.release", "prometheus")
                .call();

        List<JsonNode> objects = new YAMLMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(rendered)
                .readAll();
        assertThat(objects)
                .filteredOn(object -> object.path("apiVersion").asString().startsWith("monitoring.coreos.com/"))
                .hasSize(2)
                .allSatisfy(object -> assertThat(object.at("/metadata/labels"))
                        .isEqualTo(
                                new ObjectMapper().valueToTree(Map.of("name", "weave-net", "release", "prometheus"))));
        assertThat(objects)
                .filteredOn(object -> object.path("kind").asString().equals("PodMonitor"))
                .singleElement()
                .satisfies(monitor -> {
                    assertThat(monitor.at("/spec/selector/matchLabels/name").asString())
                            .isEqualTo("weave-net");
                    assertThat(Manifest.ours().agent().getPorts())
                            .extracting(ContainerPort::getName)
                            .containsExactly(monitor.at("/spec/podMetricsEndpoints/0/port")
                                    .asString());
                });
        assertThat(objects)
                .filteredOn(object -> object.path("kind").asString().equals("PrometheusRule"))
                .singleElement()
                .satisfies(rule -> assertThat(rule.path("spec")).isEqualTo(monitoring.alerts()));
        assertThat(objects)
                .filteredOn(object -> object.path("kind").asString().equals("ConfigMap"))
                .singleElement()
                .satisfies(map -> assertThat(new ObjectMapper()
                                .readTree(map.at("/data/fastdp.json").asString()))
                        .isEqualTo(monitoring.dashboard()));
    }

    private String promtool(String... arguments) throws IOException, InterruptedException {
        KernelAccess.requirePrograms("promtool");
        List<String> command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
