package io.fastdp.agent.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.report.ReportReader;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinOutcomeTest {
    private static final String REPORT = """
            {"Problems": [], "Router": {"Name": "self", "NickName": "a", "Port": 6783, "MACs": [], "UnicastRoutes": [],
              "Peers": [{"Name": "other", "UID": 1, "Version": 1, "Connections": [{"Name": "self", "Established": %s}]}],
              "Connections": [{"Address": "192.0.2.2:6783", "Outbound": true, "State": "established", "Info": "",
                "Name": "other", "NickName": "b", "Attrs": {"name": "fastdp" %s}}]}}
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true  | , \"encrypted\": true                    | true  | traffic to b is encrypted and stays in the kernel",
                "true  | ''                                       | true  | traffic to b is not encrypted (trusted subnet)",
                "true  | , \"encrypted\": true, \"unheard\": true | false | traffic to b is encrypted, but uses sleeve",
                "false | , \"encrypted\": true, \"unheard\": true | false | exchanges traffic with no other node"
            })
    void bothDirectionsCount(boolean peerReachesUs, String attributes, boolean isHealthy, String text)
            throws IOException {
        JoinOutcome outcome = new JoinOutcome(ReportReader.parse(REPORT.formatted(peerReachesUs, attributes)));

        assertThat(outcome.line()).contains(text);
        assertThat(List.of(outcome.isHealthy(), outcome.isFinal())).containsOnly(isHealthy);
    }

    @Test
    void hostThatCannotSaveItsStateHasNotJoined() throws IOException {
        String report = REPORT.formatted(true, "")
                .replace(
                        "\"Problems\": []",
                        "\"Problems\": [{\"Code\": \"state_not_saved\", \"Text\": \"No space left\"}]");

        JoinOutcome outcome = new JoinOutcome(ReportReader.parse(report));

        assertThat(outcome.isHealthy()).isFalse();
        assertThat(outcome.line()).startsWith("connected, but containers cannot start: No space left; traffic to b");
    }
}
