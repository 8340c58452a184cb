package io.fastdp.tests.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.fastdp.agent.feature.Features;
import io.fastdp.feature.Feature;
import io.fastdp.feature.flag.Flag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The scripts, the chart and the manual cannot read {@link Features}, so their lists are compared with it. */
class FeatureListsTest {
    static Stream<Feature.Declaration<?, ?>> features() {
        return Features.ALL.stream()
                .filter(each -> each.declaration().flags().stream().anyMatch(Flag::hasVariable))
                .map(Feature::declaration);
    }

    @ParameterizedTest
    @MethodSource("features")
    @Tag("slow")
    void chartRefusesExactlyWhatASecondaryAgentRefuses(Feature.Declaration<?, ?> feature) {
        String variable = "env." + feature.flags().get(0).name();

        var rendering = assertThatCode(() -> Manifest.renderChart("mode=secondary", variable + "=1"));

        if (feature.whyNotSecondary().isEmpty()) {
            rendering.doesNotThrowAnyException();
        } else {
            rendering.hasMessageContaining(variable + " is on");
        }
    }

    @Test
    void weaveScriptHasTheCurrentListsOfVariablesAndSwitches() throws IOException {
        String script = Files.readString(Path.of("../agent/src/dist/bin/weave"));
        Stream<String> switches = Features.allFlags().stream()
                .filter(flag -> flag.kind() == Flag.Kind.SWITCH)
                .map(Flag::dashed);

        String current = withList(
                withList(script, "switches", switches),
                "feature_variables",
                Features.variables().map(Flag::name));
        Files.writeString(Files.createDirectories(Path.of("target")).resolve("weave"), current);

        assertThat(script)
                .withFailMessage("The script weave does not match the flags. This test has written the current one;"
                        + " to use it, run: cat tests/target/weave >agent/src/dist/bin/weave")
                .isEqualTo(current);
    }

    private static String withList(String script, String name, Stream<String> words) {
        String assignment = "(?m)^" + name + "=.*$";
        assertThat(script).containsPattern(assignment);
        return script.replaceFirst(assignment, words.collect(Collectors.joining(" ", name + "='", "'")));
    }

    @ParameterizedTest
    @MethodSource("features")
    void manualListsTheFeatureAndItsStatusLine(Feature.Declaration<?, ?> feature) throws IOException {
        Flag flag = feature.flags().get(0);

        assertThat(page("reference/configuration.md")).contains("| [`" + flag.dashed() + "`](");
        assertThat(page("reference/commands.md")).contains("| `" + flag.name() + "` | Sets `" + flag.dashed() + "`");
        assertThat(page("operate/operations.md")).contains("`" + feature.label() + "`");
    }

    /** {@code MetricsDocumentTest} compares that page with the agent's metrics. */
    @Test
    void alertsAndPanelsUseOnlyDocumentedMetrics() throws IOException {
        String documented = page("reference/metrics.md");

        assertThat(Monitoring.ours().metrics())
                .isNotEmpty()
                .allMatch(name -> documented.contains("`" + name.replaceFirst("_seconds_.*", "_seconds")));
    }

    private static String page(String name) throws IOException {
        return Files.readString(Path.of("../docs", name));
    }
}
