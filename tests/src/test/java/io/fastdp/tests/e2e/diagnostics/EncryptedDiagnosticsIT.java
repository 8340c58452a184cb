package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The doctor, {@code trace}, {@code drops} and {@code verify} judge a network with openvswitch and ESP correctly. */
@RunsIn(Configuration.MAIN)
class EncryptedDiagnosticsIT {
    @Test
    void healthyNetworkPassesAndAFirewallThatDropsEspIsNamed() {
        try (NodePair pair = NodePair.start()) {
            Node node = pair.cluster().node(1);
            pair.left().awaitPing(pair.right(), pair.cluster()::logs);

            DoctorRuns.expectNoFault(1, List.of(node));
            assertDatagramsForTheVxlanPortAreNoFault(node);
            assertThat(node.fastdp("trace", "left", pair.right().address())
                            .orFail()
                            .output())
                    .contains("arrives, and is answered", "encrypted");
            assertThat(node.fastdp("verify").orFail().output()).contains("reach each other");

            node.run(
                            "nft",
                            "table inet fault { chain c { type filter hook input priority 0; meta l4proto esp drop; }; }")
                    .orFail();

            Await.until(
                    "finding about ESP",
                    Lab.COMMAND_LIMIT,
                    () -> node.fastdp("doctor").toString(),
                    () -> DoctorRuns.faults(node.fastdp("doctor"))
                            .anyMatch(fault -> fault.contains("this host's firewall drops incoming ESP")));
            assertThat(node.fastdp("drops", "left", pair.right().address(), "--time=3s")
                            .output())
                    .contains("drops the tunnel's packets: table inet fault", "esp drop")
                    .doesNotContain("the side of");
        }
    }

    /** IPsec counts them as packets without a key. */
    private static void assertDatagramsForTheVxlanPortAreNoFault(Node node) {
        String send =
                "while sleep 0.02; do echo >/dev/udp/" + node.lab().node(3).address() + "/6784; done";
        RunningCommand sender = node.start("sender", "setpriv", "--reuid=65534", "bash", "-c", send);

        CommandResult doctor = node.fastdp("doctor", "--host-root=" + node.lab().directory("host"));
        sender.close();

        assertThat(doctor.output()).contains("note: IPsec on this host drops outgoing packets");
        assertThat(DoctorRuns.faults(doctor)).noneMatch(fault -> fault.contains("IPsec"));
    }
}
