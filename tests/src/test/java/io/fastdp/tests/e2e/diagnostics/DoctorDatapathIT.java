package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * {@code fastdp doctor} diagnoses faults of VXLAN, ESP, vports and flows. Takes minutes, because agents detect drops on
 * the path only after a minute.
 */
@Thorough
class DoctorDatapathIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @Test
    void healthyNodesHaveNoFindingInTwentyRunsEachAtRestAndBesideBusyProcesses() {
        for (String flag : List.of("--mtu=1400", SharedPair.PASSWORD)) {
            try (NodePair pair = NodePair.start(flag)) {
                List<Node> nodes =
                        List.of(pair.cluster().node(1), pair.cluster().node(2));
                DoctorRuns.expectNoFault(10, nodes);
                DoctorRuns.keepBusy(pair.cluster().lab());
                DoctorRuns.expectNoFault(10, nodes);
            }
        }
    }

    @Test
    void blockedVxlanIsNamedWithItsDirection() {
        try (NodePair pair = NodePair.start()) {
            Node node = pair.cluster().node(1);
            Node other = pair.cluster().node(2);
            assertThat(doctor(node)).startsWith(DoctorRuns.HEALTHY);
            assertThat(doctor(other)).startsWith(DoctorRuns.HEALTHY);

            pair.blockVxlan(List.of("egress"));
            awaitFinding(node, "UDP 6784 (VXLAN) from here does not arrive at node02");
            awaitFinding(other, "UDP 6784 (VXLAN) from node01 does not arrive here");
            pair.unblockVxlan(List.of("egress"));
            awaitFinding(node, "Nothing is wrong");

            pair.cluster().agent(1).stop();
            assertThat(doctor(node)).startsWith("error: no agent is running");
            node.program("datapath", "vport", "delete", "datapath", "vxlan-6784");
            assertThat(doctor(node)).startsWith("critical: the VXLAN vport was removed");
        }
    }

    @Test
    void blockedEspIsNamed() {
        try (NodePair pair = NodePair.start(SharedPair.PASSWORD)) {
            Node node = pair.cluster().node(1);
            assertThat(doctor(node)).startsWith(DoctorRuns.HEALTHY);

            pair.blockVxlan(List.of("ingress"));
            awaitFinding(node, "ESP (IP protocol 50) from node02 reaches this host but is dropped here");
        }
    }

    @Test
    void hopThatDropsLargePacketsIsNamed() {
        try (NodePair pair = NodePair.start(1500)) {
            Lab lab = pair.cluster().lab();
            lab.dropLarger(lab.node(1), 1400);
            lab.dropLarger(lab.node(2), 1400);

            awaitFinding(lab.node(1), "warning: a hop drops large packets without an ICMP error");
        }
    }

    @Test
    void fullTableOfTrackedConnectionsIsNamed() {
        // All network namespaces of a kernel share it.
        String limit = "net.netfilter.nf_conntrack_max";
        String usual = Lab.shell("sysctl -n " + limit).orFail().output().strip();
        try (NodePair pair = NodePair.start()) {
            Node node = pair.cluster().node(1);
            node.run("iptables-legacy", "-A", "INPUT", "-m", "conntrack", "--ctstate", "NEW")
                    .orFail();
            Lab.shell("sysctl -qw " + limit + "=1").orFail();

            awaitFinding(node, "critical: the conntrack table is full");
        } finally {
            Lab.shell("sysctl -qw " + limit + "=" + usual).orFail();
        }
    }

    @Test
    void nodeWhoseBridgeIsTheDatapathIsWell() {
        try (NodePair pair = NodePair.start("--no-bridged-fastdp")) {
            Node node = pair.cluster().node(1);
            assertThat(doctor(node)).startsWith(DoctorRuns.HEALTHY);

            pair.cluster().agent(1).stop();
            assertThat(doctor(node)).startsWith("error: no agent is running; existing containers still communicate");
        }
    }

    private static void awaitFinding(Node node, String what) {
        Await.until(what, LIMIT, () -> doctor(node), () -> doctor(node).contains(what));
    }

    private static String doctor(Node node) {
        return DoctorRuns.findings(node.fastdp(
                "doctor", "--db-prefix=" + node.lab().directory(node.name()).resolve("weave")));
    }
}
