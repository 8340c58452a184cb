package io.fastdp.agent.status.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.CapturedReport;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import io.fastdp.firewall.RulesStatus;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.ConnectionFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatusTextTest {
    private static final HeldPeer NEIGHBOUR =
            new HeldPeer("00:00:00:00:00:02", "node02", "00:00:00:00:00:02", "172.17.0.12:6784", 252);
    private static final HeldPeer BEHIND_IT =
            new HeldPeer("00:00:00:00:00:03", "", "00:00:00:00:00:02", "172.17.0.12:6784", 42);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void overviewIsWeaveNetsByteForByte(int node) {
        String page = StatusText.overview(CapturedReport.status(node));

        assertThat(page).isEqualTo(CapturedReport.overview(node));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void connectionsAreWeaveNetsByteForByte(int node) {
        String page = StatusText.connections(CapturedReport.status(node));

        assertThat(page).isEqualTo(CapturedReport.golden("node" + node + "-connections"));
    }

    @Test
    void textOfOtherNodesCannotForgeLinesOrControlTheTerminal() {
        String odd = "x\033[2J\nforged";
        AgentStatus status = StatusBuilder.ready()
                .notReady(new Problem(ProblemCode.OTHER, odd), new Problem(ProblemCode.OTHER, odd))
                .named("00:00:00:00:00:01", odd)
                .peers(List.of(StatusBuilder.peer("00:00:00:00:00:02", odd, List.of())))
                .heldPeers(List.of(new HeldPeer("00:00:00:00:00:03", odd, "00:00:00:00:00:03", odd, 1)))
                .build();

        assertThat(List.of(
                        StatusText.overview(status),
                        StatusText.connections(status),
                        Joiner.on("").join(StatusText.peers(status))))
                .allSatisfy(
                        page -> assertThat(page).contains("x\\x1b[2J\\nforged").doesNotContain("\033", "\nforged"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void peersAreWeaveNetsByteForByte(int node) {
        AgentStatus status = CapturedReport.status(node);

        String page = Joiner.on("").join(StatusText.peers(status));

        assertThat(sorted(page)).isEqualTo(sorted(CapturedReport.golden("node" + node + "-peers")));
    }

    @Test
    void everyConnectionStateHasItsLayout() {
        List<ConnectionReport> connections = List.of(
                StatusBuilder.connection(
                        "192.0.2.12:33866",
                        false,
                        ConnectionState.ESTABLISHED,
                        StatusBuilder.liveInfo(false, false, "fastdp", "7e:21:4a:70:2f:45(node-b)"),
                        Map.of("name", "fastdp", "mtu", 1376)),
                StatusBuilder.connection(
                        "192.0.2.13:6783",
                        true,
                        ConnectionState.ESTABLISHED,
                        StatusBuilder.liveInfo(true, true, "sleeve", "7e:ae:cd:d5:23:8d(node-c)"),
                        Map.of("name", "sleeve", "mtu", 1414, "encrypted", true)),
                StatusBuilder.connection(
                        "192.0.2.14:6783",
                        true,
                        ConnectionState.PENDING,
                        StatusBuilder.liveInfo(true, false, "none", "66:c4:47:c6:65:bf(node-d)"),
                        Map.of()),
                StatusBuilder.connection("192.0.2.17:6783", true, ConnectionState.CONNECTING, "", Map.of()));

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
        AgentStatus status = status(List.of(), List.of(StatusBuilder.peer("00:00:00:00:00:01", "a", List.of())));

        String page = StatusText.overview(status);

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
        ConnectionReport own = toSelf().explainedBy(Map.of());

        assertThat(StatusText.overview(status(List.of(own), List.of())))
                .doesNotContain("Problem")
                .contains("""
                            Connections: 1 (1 failed)
                                   Note: 1 failed connection is harmless: 192.0.2.9:6783 is an address of this node
                        """);
    }

    @Test
    void onlyFailedDialsAreExplainedByTheTopology() {
        Map<String, FailureCause> causes = Map.of("192.0.2.9:6783", FailureCause.OWN_ADDRESS);
        ConnectionReport refused =
                failed(ConnectionFailure.DIAL_REFUSED, "dial tcp :0->192.0.2.9:6783: connect: connection refused");
        ConnectionReport answered =
                failed(ConnectionFailure.PASSWORD, "no password specified, but peer requested an encrypted connection");

        assertThat(StatusText.overview(status(List.of(refused.explainedBy(causes)), List.of())))
                .doesNotContain("Problem");
        assertThat(StatusText.overview(status(List.of(answered.explainedBy(causes)), List.of())))
                .contains("Problem: no connection to 192.0.2.9:6783");
    }

    @Test
    void theOverviewBeginsWithWhatIsWrong() {
        ConnectionReport well = live("192.0.2.1:6783", Map.of("name", "fastdp"));
        ConnectionReport wanted = live("192.0.2.2:6783", Map.of("name", "sleeve"));
        ConnectionReport slow = live("192.0.2.3:6783", Map.of("name", "sleeve", "reason", "UDP 6784 is silent"));
        List<ConnectionReport> connections = new ArrayList<>(List.of(well, wanted, slow));
        connections.add(toSelf());
        for (int host = 10; host < 15; host++) {
            connections.add(failed("192.0.2." + host + ":6783", "connection refused"));
        }

        String page = StatusText.overview(new StatusBuilder(status(connections, List.of()))
                .with(new RulesStatus("nftables", "not in place: no rights"))
                .notReady(
                        new Problem(ProblemCode.DEVICES_CHANGED, "no bridge"),
                        new Problem(ProblemCode.STATE_NOT_SAVED, "Cannot write state.json"))
                .build());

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
        String page = StatusText.overview(StatusBuilder.ready()
                .with(new RulesStatus("iptables (legacy)", ""))
                .build());

        assertThat(page).contains("HostRules: iptables (legacy)\n").doesNotContain("Problem");
    }

    private static ConnectionReport live(String address, Map<String, Object> attributes) {
        return StatusBuilder.connection(address, true, ConnectionState.ESTABLISHED, "", attributes);
    }

    private static ConnectionReport failed(ConnectionFailure failure, String info) {
        return new ConnectionReport(
                "192.0.2.9:6783",
                true,
                ConnectionState.FAILED,
                info,
                info,
                Optional.empty(),
                Optional.empty(),
                Optional.of(failure),
                Optional.empty(),
                Optional.empty());
    }

    private static ConnectionReport toSelf() {
        return failed(ConnectionFailure.SELF, "cannot connect to ourself, retry: never");
    }

    private static ConnectionReport failed(String address, String why) {
        return StatusBuilder.connection(address, true, ConnectionState.FAILED, why, Map.of());
    }

    @Test
    void peersThatAreHeldShowBesideTheConnectionThatFailed() {
        List<ConnectionReport> connections = List.of(StatusBuilder.connection(
                "172.17.0.12:6783", true, ConnectionState.FAILED, "connection refused, retry: in 2s", Map.of()));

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
        String one = StatusText.overview(status(List.of(), List.of(), List.of(NEIGHBOUR)));
        String two = StatusText.overview(status(List.of(), List.of(), List.of(NEIGHBOUR, BEHIND_IT)));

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
        DataPathReport plain = new DataPathReport(
                DataPathReport.Type.SLEEVE,
                List.of(new SkipReason(SkipReason.Code.NO_FASTDP_FLAG, "started with --no-fastdp")));
        AgentStatus status =
                new StatusBuilder(CapturedReport.status(1)).with(plain).build();

        assertThat(StatusText.overview(status)).endsWith("     BridgeType: bridge (started with --no-fastdp)\n");
    }

    private static AgentStatus status(List<ConnectionReport> connections, List<PeerReport> peers) {
        return status(connections, peers, List.of());
    }

    private static AgentStatus status(List<ConnectionReport> connections, List<PeerReport> peers, List<HeldPeer> held) {
        return StatusBuilder.ready()
                .with(new RouterReport.Settings(
                        "weave", 2, 2, Optional.of(true), false, "00:00:00:00:00:01", "a", 6783))
                .trustedSubnets(List.of("10.0.0.0/8", "172.16.0.0/12"))
                .peers(peers)
                .connections(connections)
                .heldPeers(held)
                .with(new RouterReport.PodMtu(1450, "path to b", false))
                .build();
    }

    private static List<String> sorted(String page) {
        return page.lines().sorted().toList();
    }
}
