package io.fastdp.tests.e2e.kubernetes;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.BusyboxImage;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.OciImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Replaces the agents of three Kubernetes nodes as slowly as a busy node or a slow image pull does. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesRollingUpdateIT {
    private static final int NODES = 3;

    /** The old pod has ended before the new one starts, so each agent is down for at least as long as this sleeps. */
    private static final String SLOW_START = """
            {"spec": {"template": {"spec": {"initContainers": [{"name": "delay",
              "image": "docker.io/library/busybox:1.37", "command": ["sleep", "30"]}]}}}}
            """;

    @AutoClose
    private final Lab lab = Lab.open();

    private RealKubernetes kubernetes;

    @Test
    void noPingIsLostAlthoughEachAgentIsDownForThirtySeconds() throws IOException {
        kubernetes = RealKubernetes.start(
                lab,
                NODES,
                new ClusterConditions().images(OciImage.archive(), BusyboxImage.create(lab.directory("busybox"))));
        kubernetes.apply(RealKubernetes.manifest());
        awaitRollout();
        List<ContinuousPing> pings = pingBetweenNodes(kubernetes, NODES);

        kubernetes.kubectl("-n", "kube-system", "patch", "daemonset/weave-net", "--patch", SLOW_START);
        awaitRollout();

        pings.forEach(ping -> ping.awaitAnswers(100, kubernetes::logs));
        pings.forEach(ping -> ping.endWithoutLoss(kubernetes::logs));
    }

    /** Starts pings in a ring between pods on the first nodes. */
    static List<ContinuousPing> pingBetweenNodes(RealKubernetes kubernetes, int nodes) throws IOException {
        List<TestPod> pods = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            kubernetes.apply(RealKubernetesIT.pod("pod" + node, node));
            kubernetes.await("condition=Ready", "pod", "pod" + node);
            pods.add(kubernetes.pod("pod" + node));
        }
        List<ContinuousPing> pings = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            TestPod next = pods.get((i + 1) % nodes);
            pods.get(i).awaitPing(next, kubernetes::logs);
            pings.add(ContinuousPing.start(pods.get(i), next));
        }
        return pings;
    }

    /** Waits until all agents are of the newest revision and form a full mesh. */
    private void awaitRollout() {
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        for (Node node : lab.nodes()) {
            Await.until(
                    "connections of " + node,
                    Lab.COMMAND_LIMIT,
                    kubernetes::logs,
                    () -> node.fastdp("status", "connections")
                                    .output()
                                    .lines()
                                    .filter(line -> line.matches(".*established +fastdp.*"))
                                    .count()
                            == NODES - 1);
        }
    }
}
