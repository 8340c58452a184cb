package io.fastdp.agent.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.kubernetes.peers.ListedPeer;
import io.fastdp.kubernetes.peers.PeerList;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipAdviceTest {
    private static final String REPORT = """
            {"Problems": [], "Router": {"Name": "self", "NickName": "a", "Port": 6783, "Encryption": %s, "MACs": [],
              "UnicastRoutes": [{"Dest": "self", "Via": "none"}, {"Dest": "other", "Via": "other"}],
              "Connections": [{"Address": "192.0.2.2:6783", "Outbound": true, "State": "established", "Info": "",
                "Name": "other", "NickName": "b"}]}}
            """;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a member, b, other, b, false",
        "a new node that is not listed yet, b, self, a, false",
        "a stranger, a, self, a, true",
        "a stranger with a member's nickname, b, third, b, true",
        "a deleted node, a, other, b, true"
    })
    void namesAPeerThatIsNoNode(String who, String node, String listedPeer, String listedNode, boolean isNamed)
            throws IOException {
        Optional<Finding> note = MembershipAdvice.strangers(
                ReportReader.parse(REPORT.formatted(true)),
                Set.of(node),
                PeerList.EMPTY.with(new ListedPeer(listedPeer, listedNode)));

        assertThat(note.stream())
                .as(who)
                .hasSize(isNamed ? 1 : 0)
                .allMatch(each -> each.what().endsWith(": b (peer other at 192.0.2.2)"));
    }
}
