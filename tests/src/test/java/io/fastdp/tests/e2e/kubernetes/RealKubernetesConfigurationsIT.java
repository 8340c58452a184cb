package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.manual.PromisedPath;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AgentCensus;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Takes a running cluster from the plain manifest through each named configuration, by Kustomize and by Helm. */
@RunsIn(Configuration.MAIN)
@Thorough
@Needs({Need.KUBERNETES, Need.IMAGE, Need.HELM})
class RealKubernetesConfigurationsIT {
    private static final String AWAIT_EXIT =
            "; kubectl -n kube-system wait --for=delete pod -l name=weave-net --timeout=5m";

    @AutoClose
    private final Lab lab = Lab.open();

    private RealKubernetes kubernetes;
    private Terminal terminal;

    @Test
    void eachConfigurationKeepsItsPromisesAndTheRange() throws IOException {
        startOpenCluster();
        assertThatTheDoctorNamesAStranger();
        terminal.paste("kubectl delete -f deploy/fastdp.yaml" + AWAIT_EXIT);
        terminal.paste(Page.read("docs/install/kubernetes.md")
                .from("2. Store a password in a Secret")
                .blocks()
                .get(0)
                .commands());
        terminal.paste(PromisedPath.TRUSTED_LAN.commands("configmap").replace("192.0.2.0/24", "172.17.0.0/16"));

        for (PromisedPath path : PromisedPath.values()) {
            if (path == PromisedPath.NAT) {
                // The kubelets need their own way between sites, so this is a cloud that drops ESP instead.
                Lab.shell(
                                "nft 'table bridge cloud { chain c { type filter hook forward priority 0; ip protocol esp drop; }; }'")
                        .orFail();
            }
            String kustomize = path.commands("kubectl apply").strip();
            check(path, kustomize, kustomize.replace("apply", "delete"));
            check(path, path.commands("helm"), "helm uninstall fastdp -n kube-system");
        }
    }

    private void startOpenCluster() throws IOException {
        kubernetes = RealKubernetes.start(lab, 2);
        terminal = kubernetes.workstation();
        terminal.paste(
                "cd '%s'; PATH='%s':$PATH".formatted(Environment.installation().getParent(), Need.HELM.location()));
        terminal.paste(
                "kubectl -n kube-system create configmap kubeadm-config '--from-literal=ClusterConfiguration=podSubnet: 10.244.0.0/16'");
        install("kubectl apply -f deploy/fastdp.yaml");
        terminal.paste("kubectl -n kube-system delete configmap kubeadm-config");
        for (int node = 1; node <= 2; node++) {
            kubernetes.apply(RealKubernetesIT.pod("pod" + node, node));
        }
        kubernetes.await("condition=Ready", "pod", "--all");
    }

    private void assertThatTheDoctorNamesAStranger() {
        Node node = lab.node(3);
        Agent stranger = node.launch(List.of(lab.node(1)), "--password=", "--ipalloc-range=10.244.0.0/16");
        String command = "`fastdp connect " + node.address() + "`";
        Await.until(
                "the refusal",
                Lab.COMMAND_LIMIT,
                stranger::log,
                () -> lab.node(1).fastdp("status").output().contains(command));
        assertThat(stranger.page("/status/connections")).doesNotContain("established");
        lab.node(1).fastdp("connect", node.address()).orFail();
        stranger.awaitEstablished("fastdp", 2);

        assertThat(fastdp("doctor --local --timeout=2m"))
                .contains("no Node of this cluster: node03 (peer " + node.peerName() + " at " + node.address() + ")\n");
        stranger.kill();
    }

    private void check(PromisedPath path, String installation, String removal) {
        System.out.println(installation);
        install(installation);
        assertThat(fastdp("status")).contains("Range: 10.244.0.0/16");
        TestPod client = kubernetes.pod("pod1");
        String server = kubernetes.pod("pod2").address();
        path.assertKept(
                lab,
                lab.node(1).underlayPort(),
                this::fastdp,
                options -> Lab.shell("ip netns exec %s ping %s %s".formatted(client, options, server))
                        .orFail());
        PromisedPath.assertShutOut(lab.node(3), lab.node(1).address());
        AgentCensus.count(terminal.paste("kubectl -n kube-system logs daemonset/weave-net -c weave"));
        terminal.paste(removal + AWAIT_EXIT);
    }

    private void install(String commands) {
        terminal.paste(commands);
        terminal.paste("kubectl -n kube-system rollout status daemonset/weave-net --timeout=5m");
    }

    private String fastdp(String command) {
        return terminal.paste(
                "kubectl -n kube-system exec daemonset/weave-net -c weave -- fastdp " + command + " || true");
    }
}
