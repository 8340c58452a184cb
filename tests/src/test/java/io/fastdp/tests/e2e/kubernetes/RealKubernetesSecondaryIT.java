package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.BusyboxImage;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.OciImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.multicast.SocatListener;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests {@code deploy/secondary.yaml} on a real Kubernetes cluster whose primary network is the standard plugin
 * {@code bridge} with routes between the nodes. The test calls fastdp's plugin in the place of Multus.
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.KUBERNETES, Need.IMAGE})
class RealKubernetesSecondaryIT {
    private static final List<Integer> NODES = List.of(1, 2);

    private static final String PRIMARY = """
            {"cniVersion": "1.0.0", "name": "primary", "plugins": [{
              "type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
              "ipam": {"type": "host-local", "dataDir": "/run/leases", "subnet": "10.244.%d.0/24"}}]}
            """;

    private static final String DEFINITIONS = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: network-attachment-definitions.k8s.cni.cncf.io}
            spec:
              group: k8s.cni.cncf.io
              scope: Namespaced
              names: {plural: network-attachment-definitions, kind: NetworkAttachmentDefinition}
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """;

    /** A web server that is ready only while the kubelet's probes reach it, and a Service for it. */
    private static final String SERVER = """
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: %1$s, labels: {app: %1$s}}
            spec:
              nodeSelector: {kubernetes.io/hostname: node0%2$d}
              terminationGracePeriodSeconds: 0
              containers:
                - name: main
                  image: busybox:1.37
                  command: [busybox, httpd, -f, -vv, -p, "0.0.0.0:80", -h, /etc]
                  readinessProbe:
                    httpGet: {port: 80, path: /hostname}
                    periodSeconds: 1
                    timeoutSeconds: 10
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: %1$s}
            spec: {clusterIP: 10.96.0.8%2$d, selector: {app: %1$s}, ports: [{port: 80}]}
            """;

    private final Lab lab = Lab.open();
    private RealKubernetes kubernetes;

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void multicastUsesTheSecondInterfaceAndThePrimaryNetworkStaysAsItWas() throws IOException {
        startCluster();
        kubernetes.apply(SERVER.formatted("talker", 1) + SERVER.formatted("listener", 2));
        kubernetes.await("condition=Ready", "pod", "--all");
        TestPod talker = kubernetes.pod("talker");
        TestPod listener = kubernetes.pod("listener");
        awaitServicesAndProbes(talker, listener);
        List<String> before = primaryNetwork();
        ContinuousPing primaryPing = ContinuousPing.start(talker, listener);

        kubernetes.kubectl("apply", "-f", "deploy/admission.yaml", "-f", "deploy/secondary.yaml");
        Await.until(
                "the kubelet's refusal to start an agent without its Secret",
                Lab.COMMAND_LIMIT.multipliedBy(3),
                kubernetes::logs,
                () -> kubernetes
                        .kubectl("-n", "kube-system", "get", "pods", "-l", "name=fastdp-secondary")
                        .contains("CreateContainerConfigError"));
        kubernetes.kubectl(
                "-n",
                "kube-system",
                "create",
                "secret",
                "generic",
                "fastdp-secondary",
                "--from-literal=password=Zq3vN8xK1mB7tR5yW2cH9dLp");
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/fastdp-secondary");
        attach(1, talker);
        TestPod onSecondary = attach(2, listener);

        SocatListener group = SocatListener.join(listener, "239.1.1.1");
        group.awaitDatagramFrom(talker, kubernetes::logs);
        assertThat(listener.run("ip", "maddress", "show", "net1").output()).contains("239.1.1.1");
        talker.awaitPing(onSecondary, kubernetes::logs);
        assertThat(lab.node(1).fastdp("status", "connections").output()).contains("established encrypted");
        awaitServicesAndProbes(talker, listener);
        assertThat(primaryNetwork()).isEqualTo(before);
        assertThat(kubernetes.kubectl("-n", "kube-system", "logs", "-l", "name=fastdp-secondary", "--tail=-1"))
                .doesNotContainIgnoringCase("forbidden");

        remove();

        for (int node : NODES) {
            assertThat(lab.node(node).links()).noneMatch(RealKubernetesIT::isOurs);
            assertThat(onNode(node, "nft list ruleset; ls /opt/cni/bin; ls /var/lib/fastdp-secondary"))
                    .doesNotContainIgnoringCase("weave", "fastdp");
        }
        assertThat(primaryNetwork()).isEqualTo(before);
        awaitServicesAndProbes(talker, listener);
        primaryPing.endWithoutLoss(kubernetes::logs);
        kubernetes.apply(RealKubernetesIT.pod("later", 1));
        kubernetes.await("condition=Ready", "pod", "later");
    }

    private void startCluster() throws IOException {
        kubernetes = RealKubernetes.start(
                lab,
                NODES.size(),
                new ClusterConditions()
                        .plugins("loopback", "bridge", "host-local")
                        .images(OciImage.archive(), BusyboxImage.create(lab.directory("busybox"))));
        for (int node : NODES) {
            int other = 3 - node;
            onNode(node, "echo '%s' >/etc/cni/net.d/20-primary.conflist".formatted(PRIMARY.formatted(node)));
            onNode(
                    node,
                    "ip route add 10.244.%d.0/24 via %s"
                            .formatted(other, lab.node(other).address()));
        }
        kubernetes.apply(DEFINITIONS);
        kubernetes.await("condition=Established", "crd", "--all");
    }

    /** Adds {@code net1} as Multus does, and returns the pod with its address there. */
    private TestPod attach(int node, TestPod pod) throws IOException {
        String config = kubernetes.kubectl(
                "get", "network-attachment-definitions", "fastdp", "-n", "default", "-o=jsonpath={.spec.config}");
        String result = onNode(node, """
                for file in /run/netns/cni-*; do
                    nsenter --net=$file ip address | grep -qF 'inet %1$s/' && export CNI_NETNS=$file
                done
                export CNI_COMMAND=ADD CNI_IFNAME=net1 CNI_PATH=/opt/cni/bin
                export CNI_CONTAINERID=$(echo %2$s | sha256sum | cut -c 1-64)
                export CNI_ARGS='IgnoreUnknown=true;K8S_POD_NAMESPACE=default;K8S_POD_NAME=%2$s'
                echo '%3$s' | /opt/cni/bin/weave-net
                """.formatted(pod.address(), pod, config));
        JsonNode address = new ObjectMapper().readTree(result).at("/ips/0");
        assertThat(address.has("gateway")).as(result).isFalse();
        return TestPod.existing(lab, pod.toString(), address.path("address").asString());
    }

    /** The steps of the manual. */
    private void remove() {
        kubernetes.kubectl("delete", "-f", "deploy/secondary.yaml");
        kubernetes.kubectl("-n", "kube-system", "delete", "configmap,secret", "fastdp-secondary", "--ignore-not-found");
        kubernetes.kubectl("apply", "-f", "deploy/secondary-remove.yaml");
        kubernetes.kubectl("-n", "kube-system", "rollout", "status", "daemonset/fastdp-secondary-remove");
        kubernetes.kubectl("delete", "-f", "deploy/secondary-remove.yaml");
    }

    /** Waits until each pod reaches both Services, and has answered a further probe from its node. */
    private void awaitServicesAndProbes(TestPod... pods) {
        for (TestPod pod : pods) {
            long probes = probes(pod);
            Await.until("a probe of " + pod, Lab.COMMAND_LIMIT, kubernetes::logs, () -> probes(pod) > probes);
            for (int node : NODES) {
                String url = "http://10.96.0.8%d/hosts".formatted(node);
                Await.until(
                        url + " from " + pod,
                        Lab.COMMAND_LIMIT,
                        kubernetes::logs,
                        () -> pod.run("curl", "-fsm", "2", url).succeeded());
            }
        }
        kubernetes.await("condition=Ready", "pod", "--all");
    }

    private long probes(TestPod pod) {
        return kubernetes
                .kubectl("logs", pod.toString())
                .lines()
                .filter(line -> line.endsWith("url:/hostname"))
                .count();
    }

    /** What the primary network consists of on each node, and the nodes' conditions. */
    private List<String> primaryNetwork() {
        String script = """
                md5sum /etc/cni/net.d/* /opt/cni/bin/bridge /opt/cni/bin/loopback
                ip route
                ip -4 -brief address
                sysctl net.bridge net.ipv4.ip_forward
                """;
        return List.of(
                onNode(1, script),
                onNode(2, script),
                kubernetes.kubectl("get", "nodes", "-o=jsonpath={..conditions[*].type}"));
    }

    private String onNode(int node, String script) {
        return kubernetes.onNode(node, script).orFail().output();
    }
}
