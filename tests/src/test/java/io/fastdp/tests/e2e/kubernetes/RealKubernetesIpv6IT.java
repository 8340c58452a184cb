package io.fastdp.tests.e2e.kubernetes;

import static io.fastdp.tests.e2e.kubernetes.RealKubernetesIT.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Lab.Underlay;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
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
import org.junit.jupiter.api.Test;

/** Tests the unchanged manifest on real dual-stack and IPv6-only Kubernetes clusters, configured as kubeadm would. */
@AnyConfiguration(repeatedInMain = false)
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesIpv6IT {

    private static final String PREFIX = "fd00:32::/56";
    private static final String SERVICE = "10.96.0.80";
    private static final String SERVICE_OF_IPV6 = "fd00:96::80";
    private static final int PORT = 5000;

    private static final String KUBEADM = """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: kubeadm-config, namespace: kube-system}
            data:
              ClusterConfiguration: |
                apiVersion: kubeadm.k8s.io/v1beta4
                kind: ClusterConfiguration
                networking:
                  dnsDomain: cluster.local
                  podSubnet: %s
            """;

    private static final String WEB_SERVICE = """
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec:
              ipFamilyPolicy: PreferDualStack
              clusterIP: "%s"
              clusterIPs: ["%s"]
              selector: {app: web}
              ports:
              - {name: tcp, protocol: TCP, port: %3$d, targetPort: %4$d}
              - {name: udp, protocol: UDP, port: %3$d, targetPort: %4$d}
            """;

    private static final String WEB_FOR_NODE = """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: node}
            spec:
              podSelector: {matchLabels: {app: web}}
              ingress: [{from: [{ipBlock: {cidr: "fd00:17::12/128"}}]}]
            """;

    private Lab lab;
    private RealKubernetes kubernetes;

    @AfterEach
    void close() {
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void podsHaveBothFamilies() throws IOException {
        assertBothFamilies("iptables");
    }

    @Thorough
    @Test
    void podsHaveBothFamiliesWithKubeProxyByNftables() throws IOException {
        assertBothFamilies("nftables");
    }

    @Test
    @Thorough
    void podsHaveIpv6Alone() throws IOException {
        start(Underlay.IPV6, "nftables", PREFIX, SERVICE_OF_IPV6);
        TestPod web = kubernetes.pod("web");

        assertThat(web.addresses()).containsExactly(web.address() + "/108");
        assertWays(web, kubernetes.pod("stranger"), kubernetes.pod("client"));
        assertThat(lab.node(1)
                        .run("curl", "-sgf", "--noproxy", "*", "http://[fd00:17::12]:6782/metrics")
                        .orFail()
                        .output())
                .contains("weave_connections");
    }

    private void assertBothFamilies(String proxyMode) throws IOException {
        start(Underlay.BOTH, proxyMode, "10.32.0.0/12," + PREFIX, SERVICE, SERVICE_OF_IPV6);
        TestPod web = kubernetes.pod("web");
        TestPod stranger = kubernetes.pod("stranger");
        TestPod client = kubernetes.pod("client");
        Service ofIpv4 = new Service(SERVICE, web);

        assertThat(kubernetes.kubectl("get", "pod", "web", "--output=jsonpath={.status.podIPs[*].ip}"))
                .isEqualTo(web.address() + " " + web.withDerivedIpv6(PREFIX).address());
        kubernetes.awaitVerdicts(
                new ConnectionAttempts(lab).allowed(client, ofIpv4).allowed(stranger, ofIpv4));
        assertWays(web.withDerivedIpv6(PREFIX), stranger.withDerivedIpv6(PREFIX), client.withDerivedIpv6(PREFIX));
        kubernetes.awaitVerdicts(
                new ConnectionAttempts(lab).allowed(client, ofIpv4).refused(stranger, ofIpv4));
    }

    private void start(Underlay underlay, String proxyMode, String podSubnet, String... services) throws IOException {
        lab = Lab.open(underlay);
        kubernetes = RealKubernetes.start(lab, 2, proxyMode);
        kubernetes.apply(KUBEADM.formatted(podSubnet));
        kubernetes.kubectl("apply", "-f", "deploy/fastdp.yaml");
        kubernetes.apply(pod("web", 1)
                + pod("stranger", 1)
                + pod("client", 2)
                + WEB_SERVICE.formatted(
                        services[0],
                        String.join("\", \"", services),
                        SimulatedKubeProxy.PORT,
                        SimulatedKubeProxy.TARGET));
        kubernetes.await("condition=Ready", "pod", "--all");
    }

    /** Of pods that are known by their IPv6 addresses. */
    private void assertWays(TestPod web, TestPod stranger, TestPod client) throws IOException {
        Service service = new Service(SERVICE_OF_IPV6, web);
        TestPod ownHost = host(lab.node(1));
        TestPod otherHost = host(lab.node(2));
        TestPod outside = host(lab.node(3));
        kubernetes.awaitVerdicts(new ConnectionAttempts(lab)
                .allowed(stranger, web, PORT)
                .allowed(client, web, PORT)
                .allowed(web, client, PORT)
                .allowed(stranger, service)
                .allowed(client, service)
                .allowed(web, service)
                .allowed(ownHost, service)
                .allowed(otherHost, service)
                .allowed(ownHost, web, PORT)
                .allowed(otherHost, web, PORT)
                .allowed(web, ownHost, PORT)
                .allowed(web, otherHost, PORT)
                .allowed(web, outside, PORT));
        assertThat(lab.node(1).fastdp("verify").orFail().output())
                .contains("IPv6: 1 pair tested, all reach each other");

        kubernetes.apply(RealKubernetesIT.WEB_FOR_CLIENT);
        kubernetes.awaitVerdicts(new ConnectionAttempts(lab)
                .allowed(client, service)
                .allowed(client, web, PORT)
                .allowed(web, service)
                .refused(stranger, service)
                .refused(stranger, web, PORT)
                .refused(otherHost, web, PORT));

        kubernetes.apply(WEB_FOR_NODE);
        ConnectionAttempts isolated = new ConnectionAttempts(lab)
                .allowed(otherHost, web, PORT)
                .allowed(client, service)
                .refused(stranger, web, PORT);
        kubernetes.awaitVerdicts(isolated);

        ContinuousPing ping = ContinuousPing.start(client, web);
        kubernetes.kubectl("-n", "kube-system", "rollout", "restart", "daemonset/weave-net");
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/weave-net");
        ping.awaitAnswers(20, kubernetes::logs);
        ping.endWithoutLoss(kubernetes::logs);
        kubernetes.awaitVerdicts(isolated);
    }

    private TestPod host(Node node) {
        return TestPod.existing(lab, node.name(), node.ipv6() + "/64");
    }
}
