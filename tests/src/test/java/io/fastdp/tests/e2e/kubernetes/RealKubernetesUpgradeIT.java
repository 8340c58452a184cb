package io.fastdp.tests.e2e.kubernetes;

import static io.fastdp.tests.e2e.kubernetes.RealKubernetesIT.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Upgrades a real Kubernetes cluster without a password from the latest release, and rolls it back, during a ping. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.KUBERNETES, Need.IMAGE, Need.LATEST_RELEASE, Need.LATEST_ARTIFACTS, Need.TRIAL_RELEASE})
class RealKubernetesUpgradeIT {
    @AutoClose
    private final Lab lab = Lab.open();

    private RealKubernetes kubernetes;

    @Test
    void theNewVersionRunsAndNoPingIsLost() throws IOException {
        kubernetes = RealKubernetes.start(
                lab,
                2,
                new ClusterConditions()
                        .images(Releases.latest("fastdp.tar"), Releases.trial("fastdp-VERSION-image.tar")));
        rollOut(Releases.latest("fastdp.yaml"), Releases.latestVersion());
        TestPod web = run("web", 1);
        TestPod client = run("client", 2);
        client.awaitPing(web, kubernetes::logs);
        ContinuousPing ping = ContinuousPing.start(client, web);

        rollOut(Releases.trial("deploy/fastdp.yaml"), Releases.trialVersion());

        run("new", 1).awaitPing(client, kubernetes::logs);

        kubernetes.kubectl("-n", "kube-system", "rollout", "undo", "daemonset/weave-net");
        awaitVersion(Releases.latestVersion());

        run("last", 2).awaitPing(web, kubernetes::logs);
        ping.awaitAnswers(20, kubernetes::logs);
        ping.endWithoutLoss(kubernetes::logs);
    }

    private void rollOut(Path manifest, String version) {
        kubernetes.kubectl("apply", "-f", manifest.toString());
        awaitVersion(version);
    }

    private void awaitVersion(String version) {
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        for (int node = 1; node <= 2; node++) {
            assertThat(lab.node(node).fastdp("version").output()).endsWith("agent  " + version + "\n");
        }
    }

    private TestPod run(String name, int node) throws IOException {
        kubernetes.apply(pod(name, node));
        kubernetes.await("condition=Ready", "pod", name);
        return kubernetes.pod(name);
    }
}
