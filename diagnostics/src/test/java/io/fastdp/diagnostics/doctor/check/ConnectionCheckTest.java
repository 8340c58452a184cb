package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.finding.ClusterFindings;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.BlockingRule;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConnectionCheckTest {
    private static final Problem SILENCE = new Problem(
            ProblemCode.VXLAN_NOT_RECEIVED,
            "UDP 6784 (VXLAN) from node02 does not arrive here",
            Optional.of("00:00:00:00:00:02"));

    @Test
    void vxlanThatDoesNotArriveThereIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.connections = List.of(SimulatedReadings.overSleeve(
                        "not_received", "the peer no longer receives our frames (UDP blocked?)", false))))
                .contains("UDP 6784 (VXLAN) from here does not arrive at node02");
    }

    @Test
    void vxlanThatDoesNotArriveHereIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.connections = List.of(SimulatedReadings.overSleeve(
                        "silence", "no heartbeat arrived for 60 s (UDP blocked?)", false))))
                .contains("UDP 6784 (VXLAN) from node02 does not arrive here");
    }

    @Test
    void whatReachesTheDeviceIsDroppedByThisHost() {
        assertThat(SimulatedReadings.firstAfter(node -> {
                    node.connections = List.of(SimulatedReadings.overSleeve(
                            "silence", "no heartbeat arrived for 60 s (UDP blocked?)", false));
                    node.grown.put("tunnel from 172.17.0.12", 2L);
                }))
                .contains("from node02 reaches this host but is dropped here");
        assertThat(SimulatedReadings.firstAfter(node -> {
                    node.add(SILENCE);
                    node.grown.put("tunnel from 172.17.0.12", 2L);
                }))
                .contains("from node02 reaches this host but is dropped here");
    }

    @Test
    void blockedEspIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.connections = List.of(
                        SimulatedReadings.overSleeve("silence", "no heartbeat arrived for 60 s (UDP blocked?)", true))))
                .contains("ESP (IP protocol 50) from node02 does not arrive here");
    }

    @Test
    void blockedUdpIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.connections =
                        List.of(SimulatedReadings.connection("pending", "sleeve 00:00:00:00:00:02(node02)", "{}"))))
                .contains("UDP 6783 and 6784 are blocked");
    }

    @Test
    void firewallOfThisHostIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.blocks =
                        List.of(new BlockingRule("UDP", 6783, true, "inet filter input", "udp dport 6783 drop"))))
                .contains("this host's firewall drops incoming UDP 6783");
    }

    @Test
    void blockedTcpIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.connections =
                        failed("dial tcp4 :0->172.17.0.12:6783: connection timed out, retry: 12:00")))
                .contains("does not respond: it is down, or its TCP port is blocked");
    }

    @Test
    void failuresOfAHealthyMeshBehindNatAreNoFault() {
        for (String cause : List.of("own_address", "connected", "behind_nat")) {
            assertThat(refusedBecause(cause).findings()).as(cause).isEmpty();
        }
    }

    @Test
    void relayedNodeIsNotSaidToHaveNoAgent() {
        assertThat(refusedBecause("relayed").findings()).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Finding.Severity.WARNING);
            assertThat(finding.what()).contains("is running, but its TCP port is blocked");
        });
    }

    private static SimulatedReadings refusedBecause(String cause) {
        SimulatedReadings node = new SimulatedReadings();
        node.connections = List.of(SimulatedReadings.connection(
                "failed",
                "dial tcp :0->172.17.0.12:6783: connect: connection refused",
                "null,\"Cause\":\"" + cause + "\""));
        return node;
    }

    @Test
    void otherPasswordIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.connections =
                        failed("read tcp4: EOF (the other host probably has another password), retry: 12:00")))
                .contains("has a different password");
    }

    @Test
    void missingPasswordIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node ->
                        node.connections = failed("password specified, but peer requested an unencrypted connection")))
                .contains("only one side has a password");
    }

    @Test
    void clonedMachineIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(
                        node -> node.connections = failed("local 'a' and remote 'b' peer names collision")))
                .contains("has a duplicate peer name");
    }

    /** Uses the message of Weave Net, which does not merge such partitions. */
    @Test
    void otherHalfOfASplitRingIsNamedFirst() {
        assertThat(
                        SimulatedReadings.firstAfter(
                                node -> node.connections = failed(
                                        "IP allocation was seeded by different peers (received: [9e:96:c8:09:bf:c4(node-b)], ours: [8a:31:f6:b1:38:3f(node-c)])")))
                .contains("belongs to another partition of the cluster, which allocates addresses independently");
    }

    @Test
    void otherRangeIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.connections =
                        failed("Incompatible IP allocation ranges (received: 10.40.0.0/16, ours: 10.32.0.0/12)")))
                .contains("has a different --ipalloc-range");
    }

    @Test
    void hopThatDropsSilentlyIsNamedFirst() {
        assertThat(
                        SimulatedReadings.firstAfter(
                                node -> node.router =
                                        "\"Port\":6783,\"PodMTU\":{\"MTU\":1350,\"Reason\":\"path to b by VXLAN; the route promises 1450 in vain\",\"BlackHole\":true}"))
                .contains("a hop drops large packets");
    }

    private static List<String> failed(String info) {
        return List.of(SimulatedReadings.connection("retrying", info, "null"));
    }

    @Test
    void silenceThatOnlyTheAgentKnowsOfIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.add(SILENCE))).startsWith(SILENCE.text());
    }

    @Test
    void aKernelWithoutEspIsReportedOnceForAllConnectionsAndNodes() {
        ClusterFindings cluster = new ClusterFindings();
        for (String name : List.of("a", "b")) {
            SimulatedReadings node = new SimulatedReadings();
            String connection = SimulatedReadings.overSleeve("encryption", "IPsec: refused on " + name, true)
                    .replace("node02", name);
            node.connections = List.of(connection, connection.replace("0.12", "0.13"));
            Checks.evaluate(node.readings()).forEach(finding -> cluster.add(name, finding));
        }

        assertThat(cluster.list()).singleElement().satisfies(shared -> {
            assertThat(shared.others()).containsExactly("a", "b");
            assertThat(shared.finding().toDo()).startsWith("run 'modprobe -a xfrm_user esp4'");
            assertThat(shared.finding().toString()).containsOnlyOnce("IPsec: refused");
        });
    }
}
