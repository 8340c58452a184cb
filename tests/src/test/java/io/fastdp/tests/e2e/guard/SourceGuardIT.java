package io.fastdp.tests.e2e.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.GuardHooks;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.RunsIn;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Containers cannot take the traffic of other containers or of a bridge, on any data path. */
@RunsIn({Configuration.VXLAN, Configuration.OPENVSWITCH})
@AlsoOnKernel(LabKernel.UML)
class SourceGuardIT {
    @Test
    void claimsAreRefusedCountedAndReportedAlsoWhileTheAgentsAreDown() {
        try (GuardedCluster net = GuardedCluster.start()) {
            Node node = net.cluster.node(1);
            node.fastdp("expose", "10.32.1.254/12").orFail();

            net.assertVictimKeepsItsTraffic();
            net.assertKeepsItsTraffic(
                    TestPod.existing(net.cluster.lab(), node.name(), "10.32.1.254/12"), node.peerName());

            Map.of("mac", 2, "arp", 4, "ndp", 6, "redirect", 2)
                    .forEach((claim, frames) -> net.await(
                            frames + " refused claims by " + claim,
                            () -> net.cluster.agents().stream()
                                    .allMatch(agent ->
                                            agent.metric("fastdp_source_guard_refused_total{claim=\"" + claim + "\"}")
                                                    >= frames)));
            net.await(
                    "the reports",
                    () -> net.cluster.agents().stream()
                            .allMatch(agent -> agent.http("/status").output().contains(" claims ")));
            assertThat(node.fastdp("status").output()).contains("SourceGuard: on");
            assertThat(diagnosis(net))
                    .containsPattern("warning: container \\S*near .* claims ")
                    .containsPattern("warning: node02: container \\S*far .* claims ")
                    .doesNotContain("victim (port", "client (port");

            net.cluster.lab().nodes().forEach(GuardHooks::awaitIngress);
            net.cluster.agent(1).kill();
            net.cluster.agent(2).stop();

            net.assertVictimKeepsItsTraffic();
        }
    }

    /** On a busy machine, the doctor's time limit can end before an agent has answered. */
    private static String diagnosis(GuardedCluster net) {
        CommandResult[] last = new CommandResult[1];
        Await.until("findings from both nodes", Lab.COMMAND_LIMIT, () -> String.valueOf(last[0]), () -> {
            for (TestPod sender : List.of(net.near, net.far)) {
                Forgery.GRATUITOUS_ARP.send(net.cluster.lab(), sender, net.victim.mac(), net.victim, net.client);
            }
            last[0] = net.cluster.node(1).fastdp("doctor");
            return last[0].output()
                            .lines()
                            .filter(line -> line.contains(" claims "))
                            .count()
                    >= 2;
        });
        return last[0].output();
    }
}
