package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.ScriptedKubectl;
import io.fastdp.tests.lab.policy.PodSockets;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Users install a new kubectl plugin before they upgrade the agents. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs(Need.LATEST_RELEASE)
class PluginWithLatestReleaseIT {
    @Test
    void policiesAreSuggestedAndChecked() throws IOException {
        try (KubernetesNode node = new KubernetesNode()) {
            Path release = Releases.program(Need.LATEST_RELEASE);
            node.launch(release, "FLOWS=1").awaitReady();
            ScriptedKubectl cluster = ScriptedKubectl.of(
                    node.lab().directory("desk"),
                    1,
                    "[[ $* != *endpointslices* ]] || { echo 192.0.2.1; exit; }",
                    "exec ip netns exec " + node.node().name() + " '" + release + "' \"$@\"");
            TestPod web = node.run("web-0");
            TestPod db = node.run("db-0");
            Await.until(
                    "the flow", Lab.COMMAND_LIMIT, () -> cluster.plugin("flows").toString(), () -> {
                        node.lab().inside(web.toString(), () -> {
                            PodSockets.send(db.address(), 5432, new byte[1]);
                            return true;
                        });
                        return cluster.plugin("flows").output().matches("(?s).*shop/web-0 +shop/db-0 .*");
                    });

            CommandResult suggested = cluster.plugin("policy suggest shop >shop.yaml && cat shop.yaml");
            CommandResult checked = cluster.plugin("policy check shop.yaml");

            assertThat(suggested.orFail().output()).contains("port: 5432");
            assertThat(checked.orFail().output())
                    .contains("in the history")
                    .endsWith("Verdict for the cluster: allowed\n");
            assertThat(cluster.plugin("flows --option-of-a-later-release").errors())
                    .contains("upgrade the agent on node01");
            assertThat(cluster.plugin("policy suggest shop --option-of-a-later-release")
                            .status())
                    .isEqualTo(2);
        }
    }
}
