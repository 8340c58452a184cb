package io.fastdp.tests.e2e.policy;

import io.fastdp.kubernetes.testing.JsonTrees;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** On a kernel without nftables for {@code inet}, running pods stay unprotected, and the agent warns the operator. */
@OnKernel(LabKernel.UML)
class UnenforcedPolicyIT {
    private static final String REASON = "this kernel has no nftables for IPv4 and IPv6";

    @Test
    void policyThatTheKernelCannotEnforceIsReportedInTheLogAndOnThePolicy() throws IOException {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Agent agent = kubernetes.launch();
            agent.awaitReady();
            kubernetes.run("db-0");

            kubernetes.allow("db", "web");

            String line = "Network policies are not enforced on this node, not even for running pods: " + REASON;
            Await.until(line, Lab.COMMAND_LIMIT, agent::log, () -> agent.log().contains(line));
            Await.until(
                    "event",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> kubernetes.api().objects("events").stream()
                            .anyMatch(event -> JsonTrees.text(JsonTrees.object(event, "involvedObject"), "name")
                                            .equals("db")
                                    && JsonTrees.text(event, "message")
                                            .startsWith("not in force on node "
                                                    + kubernetes.node().name() + ": " + REASON)));
            kubernetes.awaitStatus("Status: not in force");
        }
    }
}
