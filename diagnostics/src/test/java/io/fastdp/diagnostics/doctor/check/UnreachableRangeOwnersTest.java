package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the doctor advises taking the addresses of a peer that is not in the mesh. */
class UnreachableRangeOwnersTest {
    private static final String PEER = "00:00:00:00:00:02";
    private static final String REFUSED = "dial tcp :0->172.17.0.12:6783: connect: connection refused";

    private final SimulatedReadings node = new SimulatedReadings();

    @Test
    void notForAPeerThatIsNotDialled() {
        lastSeen(PEER, "172.17.0.12");

        assertThat(advice()).doesNotContain("rmpeer").contains("'fastdp connect 172.17.0.12'");
    }

    @Test
    void forAPeerThatDoesNotAnswerAtItsLastAddress() {
        lastSeen(PEER, "172.17.0.12");
        dialFails(REFUSED);

        assertThat(advice())
                .isEqualTo("restart it; if it is permanently gone, run 'fastdp rmpeer --gone " + PEER + "'");
    }

    @Test
    void forThePeerThatAReplacedHostUsedToBe() {
        node.connections =
                List.of(SimulatedReadings.connection("established", "fastdp 00:00:00:00:00:22(node02)", "{}"));

        assertThat(advice())
                .isEqualTo("if the host was reinstalled or replaced, run 'fastdp rmpeer --gone " + PEER + "'");
    }

    @Test
    void notBecauseAnotherAddressDoesNotAnswer() {
        lastSeen(PEER, "172.17.0.99");
        dialFails(REFUSED);

        assertThat(advice()).doesNotContain("rmpeer");
    }

    @Test
    void notBecauseAnotherPeerDoesNotAnswer() {
        lastSeen("00:00:00:00:00:03", "172.17.0.12");
        dialFails(REFUSED);

        assertThat(advice()).doesNotContain("rmpeer");
    }

    @Test
    void withAConditionForAPeerThatWasNotConnectedSinceTheStart() {
        dialFails(REFUSED);

        assertThat(advice()).contains("if it is the node at 172.17.0.12:6783 and permanently gone, run 'fastdp rmpeer");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dial tcp :0->172.17.0.12:6783: connect: network is unreachable",
                "EOF (the other host probably has another password)",
                "cannot connect to ourself, retry: never"
            })
    void notIfTheDialSaysNothingOfItsDeath(String error) {
        lastSeen(PEER, "172.17.0.12");
        dialFails(error);

        assertThat(advice()).doesNotContain("rmpeer");
    }

    @Test
    void noFindingWhileTheFirstAttemptToConnectIsUnderWay() {
        node.ipam = node.ipam.replace("true", "false");
        node.connections = List.of(SimulatedReadings.connection("connecting", "", "null"));

        assertThat(UnreachableRangeOwners.of(node.readings().agent())).isEmpty();
    }

    @Test
    void noFindingForAPeerThatWasReachableWhenTheScanBegan() {
        AgentSnapshot before = node.readings().agent();
        node.ipam = node.ipam.replace("true", "false");
        AgentSnapshot now = node.readings().agent();

        assertThat(UnreachableRangeOwners.of(new AgentSnapshot(
                        now.state(), now.address(), before.report(), now.report(), now.problems(), now.grown())))
                .isEmpty();
    }

    private void lastSeen(String peer, String host) {
        node.router += ",\"LostPeers\":[{\"Name\":\"" + peer + "\",\"Host\":\"" + host + "\"}]";
    }

    private void dialFails(String error) {
        node.connections = List.of(SimulatedReadings.connection("failed", error, "null"));
    }

    private String advice() {
        node.ipam = node.ipam.replace("true", "false");
        return node.findings().stream()
                .filter(finding -> finding.what().contains("is unreachable and owns"))
                .findFirst()
                .orElseThrow()
                .toDo();
    }
}
