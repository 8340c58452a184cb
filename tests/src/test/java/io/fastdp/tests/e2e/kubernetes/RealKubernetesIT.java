package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.kubernetes.PauseImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code deploy/fastdp.yaml} on a real Kubernetes cluster, from {@code kubectl apply} to {@code kubectl delete}.
 */
@AnyConfiguration(repeatedInMain = false)
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesIT {
    private static final String SERVICE = "10.96.0.80";

    private static final String POD = """
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: %1$s, labels: {app: %1$s}}
            spec:
              nodeSelector: {kubernetes.io/hostname: %2$s}
              containers: [{name: main, image: "%3$s"}]
            """;

    private static final String WEB_SERVICE =
            """
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec:
              clusterIP: %s
              selector: {app: web}
              ports:
                - {name: tcp, protocol: TCP, port: %2$d, targetPort: %3$d}
                - {name: udp, protocol: UDP, port: %2$d, targetPort: %3$d}
            """.formatted(SERVICE, SimulatedKubeProxy.PORT, SimulatedKubeProxy.TARGET);

    static final String WEB_FOR_CLIENT = """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: web}
            spec:
              podSelector: {matchLabels: {app: web}}
              ingress: [{from: [{podSelector: {matchLabels: {app: client}}}]}]
            """;

    private final Lab lab = Lab.open();
    private RealKubernetes kubernetes;

    @BeforeEach
    void startCluster() throws IOException {
        kubernetes = RealKubernetes.start(lab, 2);
        kubernetes.kubectl("apply", "-f", "deploy/admission.yaml");
        applyManifest();
    }

    private void applyManifest() throws IOException {
        kubernetes.apply(RealKubernetes.manifest("{name: FIXED_RANGE, value: 10.47.0.0/24}"));
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void podsAreConnectedAndProtectedWhileAgentsAreReplaced() throws IOException {
        kubernetes.kubectl("annotate", "namespace", "default", "fastdp.io/allowed-ips=10.47.0.10");
        String fixed = pod("web", 1).replace("labels:", "annotations: {fastdp.io/ip: 10.47.0.10}, labels:");
        run(fixed + pod("stranger", 1) + pod("client", 2) + WEB_SERVICE);
        TestPod web = kubernetes.pod("web");
        assertThat(web.address()).isEqualTo("10.47.0.10");
        TestPod stranger = kubernetes.pod("stranger");
        TestPod client = kubernetes.pod("client");
        Service service = new Service(SERVICE, web);
        RoundTrip.awaitDirectIfRequested(lab, client, web, kubernetes::logs);
        kubernetes.awaitVerdicts(
                new ConnectionAttempts(lab).allowed(client, service).allowed(stranger, service));

        kubernetes.apply(WEB_FOR_CLIENT);
        ConnectionAttempts isolated = new ConnectionAttempts(lab)
                .allowed(client, service)
                .allowed(web, service)
                .refused(stranger, service);
        kubernetes.awaitVerdicts(isolated);

        ContinuousPing onOneNode = ContinuousPing.start(web, stranger);
        ContinuousPing acrossNodes = ContinuousPing.start(client, web);
        kubernetes.kubectl("-n", "kube-system", "rollout", "restart", "daemonset/weave-net");
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        acrossNodes.awaitAnswers(20, kubernetes::logs);
        RoundTrip.awaitDirectIfRequested(lab, client, web, kubernetes::logs);
        kubernetes.awaitVerdicts(isolated);

        deleteManifest();
        acrossNodes.endWithoutLoss(kubernetes::logs);
        onOneNode.endWithoutLoss(kubernetes::logs);
    }

    @Thorough
    @Test
    void podsOfARestartedNodeAreConnectedAgain() throws IOException {
        run(pod("web", 1) + pod("client", 2));
        TestPod web = kubernetes.pod("web");
        kubernetes.pod("client").awaitPing(web, kubernetes::logs);

        kubernetes.restart(2);

        kubernetes.await("jsonpath={.status.containerStatuses[0].restartCount}=1", "pod", "client");
        TestPod client = kubernetes.pod("client");
        client.awaitPing(web, kubernetes::logs);
        RoundTrip.awaitDirectIfRequested(lab, client, web, kubernetes::logs);
    }

    @Thorough
    @Test
    void podsDeletedWithoutAnAgentLeaveNoAddress() throws IOException {
        run(pod("web", 1) + pod("client", 2));
        deleteManifest();
        kubernetes.kubectl("delete", "pod", "client");

        applyManifest();

        run(pod("next", 2));
        kubernetes.pod("next").awaitPing(kubernetes.pod("web"), kubernetes::logs);
        Await.until(
                "list of the addresses of a pod, the bridge and any probes of direct routing",
                Lab.COMMAND_LIMIT,
                () -> addresses() + kubernetes.logs(),
                () -> addresses().lines().count() == (Environment.routesDirectly() ? 3 : 2));
    }

    @Thorough
    @Test
    void rangeCanBeChanged() throws IOException {
        run(pod("web", 1) + pod("client", 2));

        kubernetes.kubectl("-n", "kube-system", "delete", "daemonset", "weave-net", "--cascade=foreground");
        kubernetes.apply(RealKubernetes.manifest(
                "{name: IPALLOC_RANGE, value: 10.200.0.0/16}", "{name: FORMER_RANGE, value: 10.32.0.0/12}"));
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        kubernetes.kubectl("delete", "pod", "web", "client");
        run(pod("web", 1) + pod("client", 2));

        TestPod web = kubernetes.pod("web");
        assertThat(web.address()).startsWith("10.200.");
        kubernetes.pod("client").awaitPing(web, kubernetes::logs);
    }

    @Thorough
    @Test
    void nodesAreCleanAfterRemoval() throws IOException {
        run(pod("web", 1));
        assertThat(lab.node(1).links()).anyMatch(RealKubernetesIT::isOurs);
        kubernetes.kubectl("delete", "pod", "web");
        deleteManifest();

        kubernetes.kubectl("-n", "kube-system", "delete", "configmap", "weave-net");
        kubernetes.kubectl("apply", "-f", "deploy/remove.yaml");
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/fastdp-remove");

        assertThat(lab.node(1).links()).noneMatch(RealKubernetesIT::isOurs);
        assertThat(lab.node(1).run("nft", "list", "ruleset").output()).doesNotContainIgnoringCase("weave", "fastdp");
    }

    static boolean isOurs(String link) {
        return link.startsWith("weave") || link.startsWith("vethwe") || link.equals("datapath");
    }

    private String addresses() {
        return lab.node(2).fastdp("ip", "list").output();
    }

    /** Waits until all pods run, which needs nodes that are ready. */
    private void run(String objects) throws IOException {
        kubernetes.apply(objects);
        kubernetes.await("condition=Ready", "pod", "--all");
    }

    private void deleteManifest() {
        kubernetes.kubectl("delete", "-f", RealKubernetes.MANIFEST);
        kubernetes.await("delete", "pod", "-n", "kube-system", "-l", "name=weave-net");
    }

    static String pod(String name, int node) {
        return POD.formatted(name, "node%02d".formatted(node), PauseImage.NAME);
    }
}
