package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.BusyboxImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.manual.EncryptedPing;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Runs the commands of the quick start on Kubernetes against a real cluster whose nodes lack fastdp's image.
 *
 * <p>The lab has no Internet access and no SSH server, so four things differ from a reader's cluster: the nodes'
 * addresses, the image is already built, the busybox image is already on the nodes, and {@code ssh} is simulated.
 */
@AnyConfiguration
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesQuickStartIT {
    private static final String NODES = "kubectl -n kube-system exec daemonset/weave-net -c weave -- fastdp nodes";

    @AutoClose
    private final Lab lab = Lab.open();

    private RealKubernetes kubernetes;
    private Terminal workstation;

    @Test
    void quickStartLeadsToAnEncryptedPing() throws IOException {
        startCluster();

        kubernetes.kubectl(
                "-n",
                "kube-system",
                "create",
                "configmap",
                "kubeadm-config",
                "--from-literal=ClusterConfiguration=podSubnet: 10.244.0.0/16");
        EncryptedPing.assertShownIn(follow(page().before("Clean up")));

        assertThat(lab.node(1).links().contains("datapath")).isEqualTo(Environment.hasOpenvswitch());
        assertThat(workstation.paste("kubectl get pod web client -o jsonpath='{.items[*].spec.nodeName}'"))
                .isEqualTo("node01 node02");
        String web = kubernetes.kubectl("get", "pod", "web", "--output=jsonpath={.status.podIP}");
        assertThat(web).startsWith("10.244.");
        EncryptedPing.assertUnreadableOn(
                lab,
                lab.node(1).underlayPort(),
                ping -> workstation.paste("kubectl exec client -- %s %s".formatted(ping, web)));
        DoctorRuns.expectNoNote(node -> workstation.paste(
                "deploy/kubectl-fastdp doctor --timeout=2m --node node0" + node + " 2>/dev/null || true"));
        if (Environment.configuration() == Configuration.MAIN) {
            traceNodePort();
        }
    }

    /** The probe needs live test runs of XDP programs, which the kernels of some build machines refuse. */
    private void traceNodePort() {
        String port = workstation
                .paste("kubectl expose pod web --type=NodePort --port=9 -o jsonpath='{.spec.ports[0].nodePort}'")
                .strip();
        String trace = "deploy/kubectl-fastdp trace %s %s tcp %s --node node01 2>&1 || true"
                .formatted(lab.node(2).address(), lab.node(1).address(), port);
        Await.until(
                "a probe that passes kube-proxy's rules",
                Lab.COMMAND_LIMIT,
                () -> workstation.paste(trace),
                () -> workstation
                        .paste(trace)
                        .matches("(?s).*an outside client.*arrives.*forwards it to default/web.*"));
    }

    @Thorough
    @Test
    void quickStartCleansUp() throws IOException {
        startCluster();

        kubernetes.kubectl("apply", "-f", "deploy/admission.yaml");
        follow(page());

        assertThat(kubernetes.kubectl(
                        "get", "daemonsets,configmaps,secrets,validatingadmissionpolicies", "--all-namespaces"))
                .doesNotContain("weave", "fastdp");
        for (Node node : List.of(lab.node(1), lab.node(2))) {
            assertThat(node.links()).noneMatch(RealKubernetesIT::isOurs);
        }
    }

    private Page page() throws IOException {
        return EncryptedPing.forThisKernel(Page.read("docs/start/quickstart-kubernetes.md"))
                .replacing(
                        "\"192.0.2.11 192.0.2.12\"",
                        "\"%s %s\"".formatted(lab.node(1).address(), lab.node(2).address()))
                // An agent that has just started on an emulated CPU may miss the command's 3 s, and is then "unknown".
                .replacing(NODES, String.join(" || ", NODES, NODES, NODES))
                .replacing("./scripts/build && ./scripts/image\n", "");
    }

    /** The workstation's directory has the parts of a clone that the page uses. */
    private void startCluster() throws IOException {
        kubernetes = RealKubernetes.startWithImage(lab, 2, BusyboxImage.create(lab.directory("busybox")));
        workstation = kubernetes.workstation();
        workstation.paste("cd '%s'; cp -R '%2$s/deploy' '%2$s/overlays' .; ln -s '%2$s/target' ."
                .formatted(lab.directory("clone"), Environment.installation().getParent()));
    }

    private String follow(Page page) {
        return page.blocks().stream()
                .map(block -> workstation.paste(block.commands()))
                .collect(Collectors.joining());
    }
}
