package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.PauseImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.shipped.BundleArchive;
import io.fastdp.tests.lab.shipped.CommandTour;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs every command of the kubectl plugin, and those of fastdp in the agent's container, on a real cluster with the
 * quick start's settings. {@code PackageCommandsIT} runs the three commands that would replace or end the pod's agent.
 */
@AnyConfiguration
@Needs({Need.KUBERNETES, Need.IMAGE})
@Thorough
class RealKubernetesCommandsIT {
    private static final String PASSWORD = "wfvAwt7sjQm2xK4pLr9TbC6dHn3vZy8e";
    private static final String SETUP = """
            cd '%s'
            cp -r "$OLDPWD/deploy" .
            kubectl config view --raw >config
            kubectl -n kube-system create secret generic fastdp-password --from-literal=password=%s
            cat >kustomization.yaml <<END
            resources: [deploy]
            patches:
              - patch: |
                  {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: weave-net, namespace: kube-system}, spec: {template: {spec: {
                    containers: [{name: weave, volumeMounts: [{name: password, mountPath: /etc/fastdp}], env: [
                      {name: WEAVE_PASSWORD_FILE, value: /etc/fastdp/password}]}],
                    volumes: [{name: password, secret: {secretName: fastdp-password, defaultMode: 256}}]}}}}
            END
            kubectl apply -k .
            kubectl -n kube-system rollout status daemonset/weave-net
            for each in web:1 db:2; do
                kubectl run ${each%%:*} --image=%s --overrides='{"spec": {"nodeName": "node0'${each#*:}'"}}'
            done
            echo '{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "only-http"}, "spec": {
                "podSelector": {"matchLabels": {"run": "web"}}, "ingress": [{"ports": [{"port": 80}]}]}}' >policy.json
            kubectl apply -f policy.json
            kubectl wait --timeout=3m --for=condition=Ready pod --all
            """;

    private RealKubernetes kubernetes;
    private Path desk;
    private String agent;

    @Test
    void everyCommandWorksInTheImage() throws IOException {
        try (Lab lab = Lab.open();
                CommandTour plugin = new CommandTour(line -> atDesk("sh", "-ec", line));
                CommandTour pod = new CommandTour(this::inPod)) {
            kubernetes = RealKubernetes.start(lab, 2);
            desk = lab.directory("desk");
            Terminal terminal = kubernetes.workstation();
            terminal.paste(SETUP.formatted(desk, PASSWORD, PauseImage.NAME));
            agent = podOnFirstNode("weave-net");
            Await.until(
                    "connection",
                    Lab.COMMAND_LIMIT,
                    kubernetes::logs,
                    () -> lab.node(1)
                            .fastdp("status", "connections")
                            .output()
                            .matches("(?s).*established +encrypted +" + Environment.encryptedOverlay() + ".*"));
            kubernetes
                    .onNode(1, "ip netns add spare && cp " + desk + "/policy.json /var/lib/weave/")
                    .orFail();

            plugin.run("plugin");
            plugin.requireAllOfThePlugin();
            checkBundle("own.tar.gz", 1);
            pod.runCommon();
            pod.run("pod");
            kubernetes.onNode(1, "cp /var/lib/weave/other.tar.gz " + desk).orFail();
            checkBundle("other.tar.gz", 2);
            pod.check("fastdp kube-init", log(agent, "weave-init"), "/host/opt/cni/bin/weave-net");
            pod.check("fastdp kube-launch", log(agent, "weave"), "Our name is .*node01");
            // The help is read in the agent's pod, which must be gone before kube-remove can run.
            pod.requireAllOfFastdpBut("launch", "reset", "hand-back", "kube-remove");
            terminal.paste("""
                    kubectl delete pod --all --now
                    kubectl delete -k .
                    kubectl apply -f deploy/remove.yaml
                    kubectl -n kube-system rollout status daemonset/fastdp-remove
                    """);
            pod.check(
                    "fastdp kube-remove",
                    log(podOnFirstNode("fastdp-remove"), "remove"),
                    "removed .*10-weave.conflist");
        }
    }

    private void checkBundle(String name, int node) {
        BundleArchive bundle = new BundleArchive(desk.resolve(name));
        bundle.assertCompleteBut();
        assertThat(bundle.part("kernel/version.txt")).contains("node0" + node);
        assertThat(bundle.part("kernel/iptables.txt")).contains("KUBE-");
        assertThat(bundle.part("service/unit.txt"))
                .containsOnlyOnce("\"weave-init\"")
                .contains("SYS_ADMIN");
        assertThat(bundle.part("service/state.txt")).contains("\"restartCount\"");
        String tokens = kubernetes
                .onNode(node, "grep -h . /var/lib/kubelet/pods/*/volumes/*projected/*/token")
                .orFail()
                .output();
        bundle.assertLacks(PASSWORD);
        bundle.assertLacks(tokens.lines().toArray(String[]::new));
        bundle.assertLacksKeysOf(kubernetes.onNode(node, "ip xfrm state").output());
    }

    private String podOnFirstNode(String label) {
        return kubernetes
                .kubectl(
                        "-n",
                        "kube-system",
                        "get",
                        "pods",
                        "-l",
                        "name=" + label,
                        "--field-selector=spec.nodeName=node01",
                        "--output=name")
                .strip();
    }

    private String log(String pod, String container) {
        return kubernetes.kubectl("-n", "kube-system", "logs", pod, "-c", container);
    }

    private CommandResult inPod(String line) {
        return atDesk(
                "kubectl",
                "-n",
                "kube-system",
                "exec",
                agent,
                "-c",
                "weave",
                "--",
                "sh",
                "-ec",
                "cd /weavedb; OTHER=node02; " + line);
    }

    private CommandResult atDesk(String... command) {
        String path = desk.resolve("deploy") + ":" + Need.KUBERNETES.location() + ":" + System.getenv("PATH");
        List<String> all = new ArrayList<>(
                List.of("env", "-C", desk.toString(), "HOME=" + desk, "KUBECONFIG=config", "PATH=" + path));
        all.addAll(List.of(command));
        return RunningCommand.run(Lab.COMMAND_LIMIT.multipliedBy(3), all.toArray(String[]::new));
    }
}
