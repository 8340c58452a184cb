package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code fastdp doctor} notes a mesh without a password on a public address, and does not count it as a fault. */
@RunsIn(Configuration.VXLAN)
class DoctorOpenMeshIT {
    /** It is only assigned to a loopback device in the lab; nothing is sent to it. */
    private static final String PUBLIC = "11.0.0.1";

    @Test
    void theNoteIsShownOnEveryNodeUntilThereIsAPasswordOrAPrivateListener() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            node.run("ip", "address", "add", PUBLIC + "/32", "dev", "lo").orFail();
            Agent agent = node.launch(List.of(other), "--no-fastdp");
            Agent neighbour = other.launch(List.of(node), "--no-fastdp");
            agent.awaitEstablished("sleeve", 1);
            neighbour.awaitEstablished("sleeve", 1);

            String note = "the mesh has no password and listens on the public address " + PUBLIC;
            assertThat(doctor(node)).contains("\nnote: " + note, "\n    fix: ");
            assertThat(doctor(other)).contains("\nnote: node01: " + note);
            neighbour.stop();

            for (String flag : List.of("--host=" + node.address(), "--password=secret")) {
                agent.stop();
                agent = node.launch(List.of(), "--no-fastdp", flag);
                agent.awaitReady();
                assertThat(run(node).output()).as(flag).isNotEmpty().doesNotContain("no password");
            }
        }
    }

    /** Runs the doctor on a healthy node. Only a warning about a busy machine may change its exit status. */
    private static String doctor(Node node) {
        CommandResult result = run(node);
        boolean busy = !DoctorRuns.findings(result).equals(result.output());
        assertThat(result.status()).as(result::toString).isEqualTo(busy ? 1 : 0);
        return result.output();
    }

    private static CommandResult run(Node node) {
        return node.fastdp("doctor", "--host-root=" + node.lab().directory("host"));
    }
}
