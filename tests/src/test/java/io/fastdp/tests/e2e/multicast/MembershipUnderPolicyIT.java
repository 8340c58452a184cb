package io.fastdp.tests.e2e.multicast;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The agent hears the reports of a pod that may send nothing, since that pod may still receive multicast. */
@AnyConfiguration
@Thorough
class MembershipUnderPolicyIT {
    private static final List<String> GROUPS = List.of("239.1.2.3", "ff15::1:203");

    @Test
    @SuppressWarnings("try") // The member only has to be in the group.
    void anIsolatedPodJoinsAndLeavesAlthoughMulticastIsForbidden() throws IOException {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            kubernetes.isolate("db", "'policyTypes': ['Ingress', 'Egress']");
            Agent agent = kubernetes.launch("EXTRA_ARGS=--allow-mcast=false --multicast-snooping");
            kubernetes.awaitEnforced();
            TestPod pod = kubernetes.run("db-0");
            Supplier<String> status = () -> kubernetes
                    .node()
                    .fastdp("status", "multicast", "--json")
                    .orFail()
                    .output();
            // While it is learning, the agent also reads the memberships from the pod's kernel.
            Await.until(
                    "the end of learning",
                    Lab.COMMAND_LIMIT,
                    status,
                    () -> !status.get().contains("learning"));

            for (String group : GROUPS) {
                try (GroupMember member = GroupMember.join(pod, group)) {
                    Await.until(
                            "the join",
                            Lab.COMMAND_LIMIT,
                            agent::log,
                            () -> status.get().contains(group));
                }
                Await.until(
                        "the leave",
                        Lab.COMMAND_LIMIT,
                        agent::log,
                        () -> !status.get().contains(group));
            }
        }
    }
}
