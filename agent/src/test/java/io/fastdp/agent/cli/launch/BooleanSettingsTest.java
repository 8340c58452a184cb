package io.fastdp.agent.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.feature.Features;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.flag.LaunchFlag;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BooleanSettingsTest {
    @ParameterizedTest
    @CsvSource({"0, false", "False, false", "no, false", "' OFF', false", "1, true", "T, true", "yes, true"})
    void allSwitchesTakeTheSameWords(String word, boolean isOn) throws Exception {
        ManifestVariables variables =
                new ManifestVariables(Map.of("IPV6_ONLY", word, "NO_MASQ6", word, "INIT_CONTAINER", word));

        assertThat(variables.flags("::1", List.of())).contains("--ipv6-only=" + isOn, "--no-masq6=" + isOn);
        assertThat(variables.warnings()).isEmpty();
        assertThat(List.of(
                        variables.isPrepared(),
                        FlagParser.parse(List.of("--no-dns=" + word)).on(LaunchFlag.NO_DNS),
                        LaunchVariable.of(Features.flagNamed("source-guard").orElseThrow())
                                .isOn(Map.of("SOURCE_GUARD", word)),
                        Arguments.parse(List.of("--json=" + word), Set.of(Option.JSON), "")
                                .has(Option.JSON)))
                .containsOnly(isOn);
    }

    @Test
    void aBooleanAmongThePeersIsAWarning() throws Exception {
        assertThat(LaunchWarnings.of(List.of("--direct-routing", "off"), Map.of()))
                .extracting(SettingWarning::fix)
                .containsExactly("write --direct-routing=false");
        assertThat(LaunchWarnings.of(List.of("--docker-api=", "false"), Map.of()))
                .hasSize(1);
        assertThat(LaunchWarnings.of(List.of("--conn-limit", "0", "--no-dns", "node"), Map.of()))
                .isEmpty();
    }

    @Test
    void switchesOfWeaveNetStayOnWithAWarning() throws Exception {
        Map<String, String> environment =
                Map.of("EXPECT_NPC", "false", "NO_MASQ_LOCAL", "false", "WEAVE_NO_FASTDP", "0");
        ManifestVariables variables = new ManifestVariables(environment);

        assertThat(variables.expectsPolicy()).isTrue();
        assertThat(variables.flags("::1", List.of())).contains("--no-masq-local", "--no-fastdp");
        assertThat(variables.warnings()).hasSize(2);
        assertThat(LaunchWarnings.of(List.of(), environment))
                .extracting(SettingWarning::what)
                .containsExactly("WEAVE_NO_FASTDP=0 means the same as WEAVE_NO_FASTDP=1");
    }
}
