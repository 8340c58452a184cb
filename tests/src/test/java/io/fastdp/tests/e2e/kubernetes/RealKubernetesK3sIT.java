package io.fastdp.tests.e2e.kubernetes;

import static io.fastdp.tests.e2e.kubernetes.RealKubernetesIT.pod;
import static io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.PORT;
import static io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.PauseImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.TokenBucket;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the unchanged {@code deploy/fastdp.yaml} under the conditions of k3s and RKE2: the Service range lies inside
 * fastdp's default range, and the nodes have no standard CNI plugins.
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesK3sIT {
    private static final String MANIFEST = "deploy/fastdp.yaml";
    private static final String CONFIG = "/etc/cni/net.d/10-weave.conflist";
    private static final String WEB = "10.43.7.80";
    private static final String DNS = "10.43.0.10";
    private static final int DNS_PORT = 53;

    private static final String WEB_POD = """
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: web, labels: {app: web}}
            spec:
              nodeSelector: {kubernetes.io/hostname: node01}
              containers:
                - name: main
                  image: "%1$s"
                  ports:
                    - {protocol: TCP, hostPort: %2$d, containerPort: %3$d}
                    - {protocol: UDP, hostPort: %2$d, containerPort: %3$d}
            """.formatted(PauseImage.NAME, PORT, TARGET);

    private static final String SERVICE = """
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: %1$s}
            spec:
              clusterIP: %2$s
              selector: {app: %1$s}
              ports:
                - {name: tcp, protocol: TCP, port: %3$d, targetPort: %4$d}
                - {name: udp, protocol: UDP, port: %3$d, targetPort: %4$d}
            """;

    private static final String NO_EGRESS = """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: sender}
            spec:
              podSelector: {matchLabels: {app: sender}}
              policyTypes: [Egress]
            """;

    /** By this container the agents recognize Weave Net's pod template. */
    private static final String WEAVE_NET_NEXT = """
            {"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": null}, "template": {"spec": {
              "nodeSelector": {"absent": "yes"}, "containers": [{"name": "weave-npc", "image": "%s"}]}}}}
            """.formatted(PauseImage.NAME);

    private final Lab lab = Lab.open();
    private RealKubernetes kubernetes;

    @BeforeEach
    void applyManifest() throws IOException {
        ClusterConditions k3s = new ClusterConditions()
                .serviceRange("10.43.0.0/16")
                .proxy("iptables", "--cluster-cidr=10.42.0.0/16")
                .plugins();
        kubernetes = RealKubernetes.start(lab, 2, k3s);
        assertThat(onNode("ls -A /opt/cni/bin")).isEmpty();
        kubernetes.kubectl("apply", "-f", MANIFEST);
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void podsHaveServicesHostPortsAndBandwidthLimits() throws IOException {
        run(WEB_POD
                + pod("dns", 1)
                + pod("client", 2)
                + limitedPod("receiver", "ingress")
                + limitedPod("sender", "egress")
                + SERVICE.formatted("web", WEB, PORT, TARGET)
                + SERVICE.formatted("dns", DNS, DNS_PORT, TARGET));
        TestPod web = kubernetes.pod("web");
        TestPod client = kubernetes.pod("client");
        TestPod sender = kubernetes.pod("sender");
        Service dns = new Service(DNS, kubernetes.pod("dns"));
        Service hostPort = new Service(lab.node(1).address(), web);

        kubernetes.awaitVerdicts(new ConnectionAttempts(lab)
                .allowed(client, web, TARGET)
                .allowed(sender, web, TARGET)
                .allowed(client, new Service(WEB, web))
                .allowed(web, new Service(WEB, web))
                .allowed(client, dns, DNS_PORT)
                .allowed(web, dns, DNS_PORT)
                .allowed(lab.node(2), hostPort)
                .allowed(client, hostPort));

        TokenBucket ingress = TokenBucket.ingress(lab.node(1));
        TokenBucket egress = TokenBucket.egress(lab.node(1));
        assertThat(ingress.bitsPerSecond()).isEqualTo(10_000_000);
        assertThat(egress.bitsPerSecond()).isEqualTo(10_000_000);
        ingress.awaitThrottling(client, kubernetes.pod("receiver"));
        egress.awaitThrottling(sender, client);

        // The detour through the ifb device must not bypass policies.
        kubernetes.apply(NO_EGRESS);
        kubernetes.awaitVerdicts(new ConnectionAttempts(lab)
                .refused(sender, web, TARGET)
                .refused(sender, client, TARGET)
                .allowed(client, sender, TARGET));
    }

    @Test
    void nodesAreLeftFitForWeaveNetAndCleanAfterRemoval() throws IOException {
        run(limitedPod("sender", "egress"));
        assertThat(onNode("cat " + CONFIG)).contains("bandwidth");
        assertThat(lab.node(1).links()).anyMatch(link -> link.startsWith("bwp"));
        kubernetes.kubectl("delete", "pod", "sender");

        kubernetes.kubectl("-n", "kube-system", "patch", "daemonset", "weave-net", "--patch", WEAVE_NET_NEXT);
        Await.until(
                "a configuration without bandwidth",
                Lab.COMMAND_LIMIT,
                kubernetes::logs,
                () -> !onNode("cat " + CONFIG).contains("bandwidth"));

        kubernetes.kubectl("delete", "-f", MANIFEST);
        kubernetes.kubectl("apply", "-f", "deploy/remove.yaml");
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/fastdp-remove");
        assertThat(onNode("find /opt/cni/bin /etc/cni/net.d -mindepth 1")).isEmpty();
        assertThat(lab.node(1).links()).noneMatch(link -> link.startsWith("bwp"));
    }

    private void run(String objects) throws IOException {
        kubernetes.apply(objects);
        kubernetes.await("condition=Ready", "pod", "--all");
    }

    private String onNode(String command) {
        return kubernetes.onNode(1, command).orFail().output();
    }

    private static String limitedPod(String name, String direction) {
        return pod(name, 1)
                .replace(
                        "metadata: {",
                        "metadata: {annotations: {kubernetes.io/%s-bandwidth: 10M}, ".formatted(direction));
    }
}
