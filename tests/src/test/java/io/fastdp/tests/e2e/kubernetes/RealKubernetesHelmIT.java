package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.MoreCollectors;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows the manual's commands for Helm. Helm 4 applies on the server, where each field has owners. */
@Thorough
@AnyConfiguration(repeatedInMain = false)
@Needs({Need.KUBERNETES, Need.IMAGE, Need.HELM, Need.HELM_4})
class RealKubernetesHelmIT {
    private static final String SETTINGS =
            "kubectl -n kube-system get daemonset weave-net -o jsonpath='{..containers[*].image} {..containers[*].env[*].name}'";

    @AutoClose
    private final Lab lab = Lab.open();

    @ParameterizedTest
    @EnumSource(names = {"HELM", "HELM_4"})
    void adoptedDaemonSetCanBeChangedAndRolledBack(Need helm) throws IOException {
        Terminal terminal = RealKubernetes.start(lab, 1).workstation();
        terminal.paste("cd '%s'; cp -R '%s/deploy' .; PATH='%s':$PATH"
                .formatted(lab.directory("clone"), Environment.installation().getParent(), helm.location()));
        terminal.paste("""
                helm template fastdp deploy/chart --set image=weave:2.8.1 --set env.EXPECT_NPC=1 | kubectl apply -f -
                echo 'image: fastdp:1' >values.yaml
                """);

        terminal.paste(Page.read("docs/install/migrating.md")
                .from("On Kubernetes")
                .blocks()
                .get(0)
                .commands());
        terminal.paste("helm upgrade fastdp deploy/chart -n kube-system --reuse-values --set image=fastdp:2");
        terminal.paste(Page.read("docs/install/kubernetes.md").before("4. Wait for the agents").blocks().stream()
                .map(Page.Block::commands)
                .filter(commands -> commands.startsWith("helm upgrade"))
                .collect(MoreCollectors.onlyElement()));

        assertThat(terminal.paste(SETTINGS)).contains("fastdp:2", "FLOWS").doesNotContain("EXPECT_NPC");
        terminal.paste("helm rollback fastdp 1 -n kube-system");
        assertThat(terminal.paste(SETTINGS)).contains("fastdp:1").doesNotContain("FLOWS");
    }
}
