package io.fastdp.tests.e2e.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** {@code kube-launch} runs a secondary network, and leaves the cluster's objects to the primary one. */
@AnyConfiguration
@Thorough
class SecondaryKubeLaunchIT {
    private static final String[] VARIABLES = {"SECONDARY_NETWORK=1", "DIRECT_ROUTING=0"};

    @Test
    void podsConnectWithoutConditionsOrPolicies() throws IOException {
        try (KubernetesNode here = new KubernetesNode()) {
            KubernetesNode there = new KubernetesNode(here);
            Agent agent = here.launch(VARIABLES);
            there.launch(VARIABLES).awaitReady();
            agent.awaitReady();

            TestPod pod = here.attach("one");
            pod.awaitPing(there.attach("other"), agent::log);

            assertThat(pod.address()).startsWith("198.18.");
            assertThat(here.node()
                            .run("ip", "-o", "address", "show", "weave")
                            .orFail()
                            .output())
                    .isEmpty();
            Await.until(
                    "the peer list",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> here.api()
                            .objects("configmaps")
                            .toString()
                            .contains(here.node().peerName()));
            assertThat(here.api().objects("configmaps").toString()).contains("fastdp-secondary");
            assertThat(here.api().patches()).isEmpty();
            assertThat(String.join("\n", here.api().requests()))
                    .doesNotContain("/pods", "networkpolicies", "/events", "configmaps/weave-net");
        }
    }

    @Test
    void overlapWithAPodCidrStopsTheAgent() throws IOException {
        try (KubernetesNode here = new KubernetesNode()) {
            here.api()
                    .put(
                            "nodes",
                            KubernetesNode.object("{'metadata':{'name':'far'},'spec':{'podCIDRs':['198.18.7.0/24']}}"));

            Agent agent = here.launch(VARIABLES);

            Await.until("the exit", Lab.COMMAND_LIMIT, agent::log, () -> !agent.isAlive());
            assertThat(agent.log()).contains("overlaps a node's pod CIDR 198.18.7.0/24", "IPALLOC_RANGE");
            assertThat(here.node().links()).doesNotContain("weave");
        }
    }
}
