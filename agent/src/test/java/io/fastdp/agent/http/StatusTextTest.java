package io.fastdp.agent.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.ConnectionLine;
import io.fastdp.agent.status.ConnectionLine.State;
import io.fastdp.agent.status.DatapathStatus;
import io.fastdp.agent.status.HeldPeerStatus;
import io.fastdp.agent.status.PeerStatus;
import io.fastdp.agent.status.RouterSettings;
import io.fastdp.agent.status.RouterStatus;
import io.fastdp.agent.status.VersionCheck;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.firewall.RulesStatus;
import io.fastdp.mesh.peer.ConnectionFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatusTextTest {
    private static final HeldPeerStatus NEIGHBOUR = new HeldPeerStatus(
            "00:00:00:00:00:02", "node02", "00:00:00:00:00:02", "172.17.0.12:6784", Duration.ofSeconds(252));
    private static final HeldPeerStatus BEHIND_IT = new HeldPeerStatus(
            "00:00:00:00:00:03", "", "00:00:00:00:00:02", "172.17.0.12:6784", Duration.ofMillis(42_900));

    private final StatusText pages = new StatusText(TimeZone.getTimeZone("UTC"));

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void overviewIsWeaveNetsByteForByte(int node) {
        String page = pages.overview(CapturedReport.status(node));

        assertThat(page).isEqualTo(CapturedReport.golden("node" + node + "-status"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void connectionsAreWeaveNetsByteForByte(int node) {
        String page = StatusText.connections(CapturedReport.status(node));

        assertThat(page).isEqualTo(CapturedReport.golden("node" + node + "-connections"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void peersAreWeaveNetsByteForByte(int node) {
        AgentStatus status = CapturedReport.withPeersInOrder(CapturedReport.status(node));

        String page = Joiner.on("").join(StatusText.peers(status));

        assertThat(sorted(page)).isEqualTo(sorted(CapturedReport.golden("node" + node + "-peers")));
    }

    @Test
    void everyConnectionStateHasItsLayout() {
        List<ConnectionLine> connections = List.of(
                new ConnectionLine(
                        "192.0.2.12:33866",
                        false,
                        State.ESTABLISHED,
                        ConnectionLine.liveInfo(false, false, "fastdp", "7e:21:4a:70:2f:45(node-b)"),
                        Map.of("name", "fastdp", "mtu", 1376)),
                new ConnectionLine(
                        "192.0.2.13:6783",
                        true,
                        State.ESTABLISHED,
                        ConnectionLine.liveInfo(true, true, "sleeve", "7e:ae:cd:d5:23:8d(node-c)"),
                        Map.of("name", "sleeve", "mtu", 1414, "encrypted", true)),
                new ConnectionLine(
                        "192.0.2.14:6783",
                        true,
                        State.PENDING,
                        ConnectionLine.liveInfo(true, false, "none", "66:c4:47:c6:65:bf(node-d)"),
                        Map.of()),
                new ConnectionLine("192.0.2.17:6783", true, State.CONNECTING, "", Map.of()));

        String page = StatusText.connections(status(connections, List.of()));

        assertThat(page)
                .isEqualTo("<- 192.0.2.12:33866      established fastdp 7e:21:4a:70:2f:45(node-b) mtu=1376\n"
                        + "-> 192.0.2.13:6783       established encrypted   sleeve 7e:ae:cd:d5:23:8d(node-c)"
                        + " encrypted=truemtu=1414\n"
                        + "-> 192.0.2.14:6783       pending     unencrypted none   66:c4:47:c6:65:bf(node-d) \n"
                        + "-> 192.0.2.17:6783       connecting   \n");
    }

    @Test
    void aLonelyAgentHasNoBracketsAndSaysNone() {
        AgentStatus status = status(List.of(), List.of(new PeerStatus("00:00:00:00:00:01", "a", 1, 1, 1, List.of())));

        String page = pages.overview(status);

        assertThat(page).isEqualTo("""
                    Version: 0.1 (version check update disabled)

                    Service: router
                   Protocol: weave 2
                       Name: 00:00:00:00:00:01(a)
                 Encryption: enabled
              PeerDiscovery: disabled
                    Targets: 0
                Connections: 0
                      Peers: 1
             TrustedSubnets: 10.0.0.0/8, 172.16.0.0/12
                     PodMTU: 1450 (path to b)
            """.indent(0));
    }

    @Test
    void ownAddressIsCountedAsFailedAndCalledHarmless() {
        ConnectionLine own = toSelf().explainedBy(Map.of());

        assertThat(pages.overview(status(List.of(own), List.of())))
                .doesNotContain("Problem")
                .contains("""
                            Connections: 1 (1 failed)
                                   Note: 1 failed connection is harmless: 192.0.2.9:6783 is an address of this node
                        """);
    }

    @Test
    void onlyFailedDialsAreExplainedByTheTopology() {
        Map<String, FailureCause> causes = Map.of("192.0.2.9:6783", FailureCause.OWN_ADDRESS);
        ConnectionLine refused =
                failed(ConnectionFailure.DIAL_REFUSED, "dial tcp :0->192.0.2.9:6783: connect: connection refused");
        ConnectionLine answered =
                failed(ConnectionFailure.PASSWORD, "no password specified, but peer requested an encrypted connection");

        assertThat(pages.overview(status(List.of(refused.explainedBy(causes)), List.of())))
                .doesNotContain("Problem");
        assertThat(pages.overview(status(List.of(answered.explainedBy(causes)), List.of())))
                .contains("Problem: no connection to 192.0.2.9:6783");
    }

    @Test
    void theOverviewBeginsWithWhatIsWrong() {
        ConnectionLine well = live("192.0.2.1:6783", Map.of("name", "fastdp"));
        ConnectionLine wanted = live("192.0.2.2:6783", Map.of("name", "sleeve"));
        ConnectionLine slow = live("192.0.2.3:6783", Map.of("name", "sleeve", "reason", "UDP 6784 is silent"));
        List<ConnectionLine> connections = new ArrayList<>(List.of(well, wanted, slow));
        connections.add(toSelf());
        for (int host = 10; host < 15; host++) {
            connections.add(failed("192.0.2." + host + ":6783", "connection refused"));
        }

        String page = pages.overview(status(connections, List.of())
                .with(new RulesStatus("nftables", "not in place: no rights"))
                .withProblems(List.of(new Problem(ProblemCode.STATE_NOT_SAVED, "Cannot write state.json")))
                .notReady(new Problem(ProblemCode.DEVICES_CHANGED, "no bridge")));

        assertThat(page).startsWith("""
                   NotReady: no bridge
                    Problem: no connection to 192.0.2.10:6783: connection refused
                    Problem: no connection to 192.0.2.11:6783: connection refused
                    Problem: no connection to 192.0.2.12:6783: connection refused
                    Problem: 2 more connections failed: 'fastdp status connections'
                    Problem: 1 of 3 connections over sleeve, which is slower: UDP 6784 is silent
                    Problem: host rules: nftables (not in place: no rights)
                    Problem: Cannot write state.json
                    Version: 0.1\
            """.indent(0).stripTrailing());
    }

    @Test
    void rulesThatAreInPlaceAreNoProblemWhateverThePlaceIsCalled() {
        String page = pages.overview(status(List.of(), List.of()).with(new RulesStatus("iptables (legacy)", "")));

        assertThat(page).contains("HostRules: iptables (legacy)\n").doesNotContain("Problem");
    }

    private static ConnectionLine live(String address, Map<String, Object> attributes) {
        return new ConnectionLine(address, true, State.ESTABLISHED, "", attributes);
    }

    private static ConnectionLine failed(ConnectionFailure failure, String info) {
        return new ConnectionLine(
                "192.0.2.9:6783",
                true,
                State.FAILED,
                info,
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(failure),
                Optional.empty());
    }

    private static ConnectionLine toSelf() {
        return failed(ConnectionFailure.SELF, "cannot connect to ourself, retry: never");
    }

    private static ConnectionLine failed(String address, String why) {
        return new ConnectionLine(address, true, State.FAILED, why, Map.of());
    }

    @Test
    void peersThatAreHeldShowBesideTheConnectionThatFailed() {
        List<ConnectionLine> connections = List.of(new ConnectionLine(
                "172.17.0.12:6783", true, State.FAILED, "connection refused, retry: in 2s", Map.of()));

        String page = StatusText.connections(status(connections, List.of(), List.of(NEIGHBOUR, BEHIND_IT)));

        assertThat(page)
                .isEqualTo("-> 172.17.0.12:6783      failed      connection refused, retry: in 2s \n"
                        + "-- 172.17.0.12:6784      held        fastdp 00:00:00:00:00:02(node02)"
                        + " not connected, frames are still sent for 4m12s\n"
                        + "-- 172.17.0.12:6784      held        fastdp 00:00:00:00:00:03 via 00:00:00:00:00:02"
                        + " not connected, frames are still sent for 42s\n");
    }

    @Test
    void theOverviewCountsPeersThatAreHeldAndSaysForHowLong() {
        String one = pages.overview(status(List.of(), List.of(), List.of(NEIGHBOUR)));
        String two = pages.overview(status(List.of(), List.of(), List.of(NEIGHBOUR, BEHIND_IT)));

        assertThat(one.lines())
                .containsSubsequence(
                        "          Peers: 0",
                        "      HeldPeers: 1 (not connected, frames are still sent for 4m12s)",
                        " TrustedSubnets: 10.0.0.0/8, 172.16.0.0/12");
        assertThat(two)
                .contains("HeldPeers: 2 (not connected, frames are still sent for 42s, then the first is dropped)\n");
    }

    @Test
    void whyThereIsNoDatapathIsShown() {
        DatapathStatus plain = new DatapathStatus(
                false,
                List.of(new SkipReason(SkipReason.Code.NO_FASTDP_FLAG, "started with --no-fastdp")),
                false,
                "",
                List.of(),
                List::of,
                0,
                List.of());
        AgentStatus status = new AgentStatus(
                "1", true, VersionCheck.DISABLED, CapturedReport.status(1).router(), plain);

        assertThat(pages.overview(status)).endsWith("     BridgeType: bridge (started with --no-fastdp)\n");
    }

    @Test
    void versionRemarksAreWeaveNets() {
        Optional<Instant> next = Optional.of(Instant.parse("2024-05-06T07:08:09Z"));

        assertThat(firstLine(new VersionCheck(true, true, "", next)))
                .isEqualTo("        Version: 0.1 (up to date; next check at 2024/05/06 07:08:09)");
        assertThat(firstLine(new VersionCheck(true, true, "9.9", next)))
                .isEqualTo("        Version: 0.1 (version 9.9 available - please upgrade!)");
    }

    private String firstLine(VersionCheck check) {
        AgentStatus status = new AgentStatus("0.1", true, check, RouterStatus.EMPTY, DatapathStatus.NONE);
        return pages.overview(status).lines().findFirst().orElseThrow();
    }

    private static AgentStatus status(List<ConnectionLine> connections, List<PeerStatus> peers) {
        return status(connections, peers, List.of());
    }

    private static AgentStatus status(
            List<ConnectionLine> connections, List<PeerStatus> peers, List<HeldPeerStatus> held) {
        RouterSettings settings = new RouterSettings(
                "00:00:00:00:00:01",
                "a",
                6783,
                2,
                2,
                true,
                false,
                List.of("10.0.0.0/8", "172.16.0.0/12"),
                NetworkRole.PRIMARY);
        RouterStatus router = new RouterStatus(
                settings,
                peers,
                List.of(),
                List.of(),
                connections,
                0,
                List.of(),
                held,
                Optional.of(new RouterStatus.PodMtu(1450, "path to b")),
                Map.of());
        return new AgentStatus("0.1", true, VersionCheck.DISABLED, router, DatapathStatus.NONE);
    }

    private static List<String> sorted(String page) {
        return page.lines().sorted().toList();
    }
}
