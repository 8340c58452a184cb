package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Follows the manual's procedure for a lost node on a real cluster, and checks what an agent's token may write. */
@Thorough
@AnyConfiguration(repeatedInMain = false)
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesSecurityIT {
    private static final String AS_AGENT = " --dry-run=server --token $(kubectl -n kube-system create token weave-net"
            + " --bound-object-kind=Pod --bound-object-name=agent) 2>&1 || true";

    private static final String AS_LOST_NODE = " --as system:node:node03 --as-group system:nodes";

    @AutoClose
    private final Lab lab = Lab.open();

    @Test
    void lostNodeWithAnOpenWatchIsShutOutAndNeverSeesTheNewPassword() throws IOException {
        RealKubernetes kubernetes = RealKubernetes.start(lab, 3);
        Terminal terminal = kubernetes.workstation();
        terminal.paste("cd '%s'; cp -R '%s'/{deploy,overlays} ."
                .formatted(lab.directory("clone"), Environment.installation().getParent()));
        Page.read("docs/start/quickstart-kubernetes.md")
                .from("3. Install fastdp")
                .blocks()
                .subList(0, 2)
                .forEach(block -> terminal.paste(block.commands()));
        Page page = Page.read("docs/operate/password.md").replacing("LOST=node3", "LOST=node03");
        Path watched = Files.createFile(lab.directory("clone").resolve("watched"));
        terminal.paste("kubectl get --raw '/api/v1/namespaces/kube-system/secrets?watch=true&resourceVersion=0"
                + "&fieldSelector=metadata.name%3Dfastdp-password'" + AS_LOST_NODE + " >" + watched
                + " 2>&1 </dev/null &");
        awaitEvent(watched, "ADDED");

        List<Page.Block> steps = page.from("A host was lost").blocks();
        assertThat(terminal.paste(steps.get(0).commands())).contains("\nno - ");
        assertThat(terminal.paste(steps.get(1).commands())).contains("The new Secret is fastdp-password-");
        String pods =
                "kubectl -n kube-system get pods -o jsonpath='{.items[*].status.containerStatuses[*].containerID}'";
        String containers = terminal.paste(pods);
        List<ContinuousPing> pings = RealKubernetesRollingUpdateIT.pingBetweenNodes(kubernetes, 2);
        List<Page.Block> edits = page.before("A host was lost").blocks().subList(2, 4);
        terminal.paste(edits.get(0).commands());
        awaitStatus(
                kubernetes, status -> status.contains("Passwords: 2") && !status.matches("(?s).*used by node0[12].*"));
        terminal.paste(edits.get(1).commands());

        awaitStatus(kubernetes, status -> !status.contains("Passwords:") && status.contains("1 established"));
        assertThat(terminal.paste(pods)).isNotEmpty().isEqualTo(containers);
        // This event shows that the watch has outlived the node's permission.
        awaitEvent(watched, "DELETED");
        assertThat(watched).content().doesNotContain("password.next");
        assertThat(terminal.paste("kubectl -n kube-system get secret \"$SECRET\"" + AS_LOST_NODE + " 2>&1 || true"))
                .contains("Forbidden");
        pings.forEach(ping -> ping.awaitAnswers(20, kubernetes::logs));
        // Without ESP in the kernel, sleeve pauses while its connection is replaced.
        if (!Environment.encryptedOverlay().equals("sleeve")) {
            pings.forEach(ping -> ping.endWithoutLoss(kubernetes::logs));
        }
    }

    @Test
    @Needs(Need.HELM)
    void helmKeepsALostNodeExcludedAndAddsItsPolicyBesideOthers() throws IOException {
        RealKubernetes kubernetes = RealKubernetes.start(lab, 1);
        Terminal terminal = kubernetes.workstation();
        terminal.paste(
                "cd '%s'; PATH='%s':$PATH".formatted(Environment.installation().getParent(), Need.HELM.location()));
        terminal.paste("""
                kubectl apply -f deploy/admission.yaml
                kubectl -n kube-system create secret generic fastdp-password --from-literal=password=%s
                helm install fastdp deploy/chart -n kube-system --set configuration=encrypted
                """.formatted(Configuration.PASSWORD));
        List<Page.Block> steps =
                Page.read("docs/operate/password.md").from("A host was lost").blocks();
        String daemonSet =
                "kubectl -n kube-system get daemonset weave-net -o jsonpath='{.spec..matchFields} {..secretName}'";

        terminal.paste(steps.get(0).commands());
        terminal.paste("helm upgrade fastdp deploy/chart -n kube-system --reuse-values");
        assertThat(terminal.paste(daemonSet)).contains("node3");
        terminal.paste(steps.get(1).commands());
        terminal.paste(steps.get(2).commands());

        assertThat(terminal.paste(daemonSet)).contains("node3", "fastdp-password-");
        assertThat(terminal.paste("helm get values fastdp -n kube-system")).contains("excludeNodes: node3");
        assertThat(terminal.paste("kubectl get validatingadmissionpolicybindings"))
                .contains("fastdp-primary-chart");
    }

    private static void awaitEvent(Path watched, String type) {
        Supplier<String> events = () -> Lab.shell("cat " + watched).output();
        Await.until(
                "the event " + type,
                Lab.COMMAND_LIMIT,
                events,
                () -> events.get().contains(type));
    }

    private void awaitStatus(RealKubernetes kubernetes, Predicate<String> expected) {
        for (Node node : List.of(lab.node(1), lab.node(2))) {
            Await.until(
                    "the passwords of " + node,
                    Duration.ofMinutes(4),
                    kubernetes::logs,
                    () -> expected.test(node.inside(() -> Agent.answer("GET /status HTTP/1.0\r\n\r\n", 30_000))));
        }
    }

    @Test
    void tokenChangesOnlyTheNetworkConditionOfItsOwnNode() throws IOException {
        RealKubernetes kubernetes = RealKubernetes.start(lab, 2);
        kubernetes.kubectl("apply", "-f", "deploy/admission.yaml", "-f", "deploy/fastdp.yaml");
        kubernetes.await("condition=NetworkUnavailable=False", "node", "node01");
        Terminal terminal = kubernetes.workstation();
        terminal.paste("""
                kubectl create clusterrole read-before-patch --verb=get --resource=nodes/status
                kubectl create clusterrolebinding read-before-patch --clusterrole=read-before-patch --serviceaccount=kube-system:weave-net
                kubectl -n kube-system run agent --image=none --overrides='{"spec": {"nodeName": "node01", "serviceAccountName": "weave-net"}}'
                """);
        String patch = "kubectl patch node %s --subresource=status --patch '%s'" + AS_AGENT;
        String condition = "status: {conditions: [{type: NetworkUnavailable, status: Unknown}]}";

        assertThat(terminal.paste(patch.formatted("node01", condition))).contains("patched");
        assertThat(terminal.paste(patch.formatted("node02", condition))).contains("only the node on which");
        for (String other : List.of(
                "metadata: {labels: {a: b}}",
                "status: {capacity: {pods: 1}}",
                condition.replace("NetworkUnavailable", "Ready"))) {
            assertThat(terminal.paste(patch.formatted("node01", other))).contains("only the condition");
        }
        assertThat(terminal.paste("kubectl -n kube-system create configmap other" + AS_AGENT))
                .contains("only the ConfigMaps");
    }
}
