package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.ClusterConditions;
import io.fastdp.tests.lab.kubernetes.CoreDnsImage;
import io.fastdp.tests.lab.kubernetes.OciImage;
import io.fastdp.tests.lab.kubernetes.PauseImage;
import io.fastdp.tests.lab.kubernetes.RealKubernetes;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.policy.OutsideServers;
import io.fastdp.tests.lab.policy.PodSockets;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Pastes the guide to cluster policies into a real dual-stack cluster with CoreDNS, whose agents already run. The lab cannot
 * download the resource's definition, so it has one without a schema. {@code FASTDP_E2E_CRD} can name the real file.
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.KUBERNETES, Need.IMAGE, Need.COREDNS})
class RealKubernetesClusterPolicyIT {
    private static final int PORT = 5000;
    private static final String DNS = "10.96.0.10";
    private static final String DNS6 = "fd00:96::10";
    private static final String GUIDE = "docs/guides/cluster-policies.md";

    private static final String DEFINITION = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata:
              name: clusternetworkpolicies.policy.networking.k8s.io
              annotations: {api-approved.kubernetes.io: "unapproved, for a test"}
            spec:
              group: policy.networking.k8s.io
              scope: Cluster
              names: {kind: ClusterNetworkPolicy, plural: clusternetworkpolicies}
              versions:
                - name: v1alpha2
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
            """;

    private static final String ZONE = """
            deb.debian.org. 30 IN CNAME mirror.cdn.test.
            mirror.cdn.test. 30 IN A 198.18.0.1
            repo.maven.apache.org. 30 IN AAAA 2001:db8:18::2
            repo.maven.apache.org. 30 IN A 198.18.0.2
            pypi.org. 30 IN A 198.18.0.3
            """;

    private static final String OBJECTS = """
            apiVersion: v1
            kind: Namespace
            metadata: {name: team}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: kube-dns, namespace: kube-system, labels: {k8s-app: kube-dns}}
            spec:
              ipFamilyPolicy: RequireDualStack
              clusterIP: %s
              clusterIPs: [%1$s, "%s"]
              selector: {k8s-app: kube-dns}
              ports: [{name: udp, protocol: UDP, port: 53}, {name: tcp, protocol: TCP, port: 53}]
            """.formatted(DNS, DNS6);

    private static final String POD = """
            apiVersion: v1
            kind: Pod
            metadata: {name: %s, namespace: %s, labels: {%s}}
            spec:
              nodeName: node0%d
              containers: [{name: main, image: "%s"}]
            """;

    @AutoClose
    private final Lab lab = Lab.open(Lab.Underlay.BOTH);

    private RealKubernetes kubernetes;
    private Terminal workstation;

    @Test
    void recipesWorkAsPasted() throws IOException {
        startCluster();
        TestPod web = pod("web", "default", 1);
        TestPod client = pod("client", "default", 2);
        TestPod stranger = pod("stranger", "team", 2);
        TestPod build = pod("build", "default", 1);
        kubernetes.awaitVerdicts(
                new ConnectionAttempts(lab).allowed(stranger, web, PORT).allowed(web, stranger, PORT));

        String url = Files.readString(Path.of(GUIDE)).replaceAll("(?s).*?(https://raw\\S*).*", "$1");
        Path ownDefinition = Files.writeString(lab.directory("definition").resolve("crd.yaml"), DEFINITION);
        Page.read(GUIDE)
                .replacing(url, System.getenv().getOrDefault("FASTDP_E2E_CRD", ownDefinition.toString()))
                .blocks()
                .forEach(block -> workstation.paste(block.commands()));

        for (boolean ipv6 : List.of(false, true)) {
            UnaryOperator<TestPod> as = pod -> ipv6 ? pod.withDerivedIpv6(Lab.IPV6_RANGE) : pod;
            ConnectionAttempts attempts = new ConnectionAttempts(lab)
                    .allowed(as.apply(client), as.apply(web), PORT)
                    .refused(as.apply(stranger), as.apply(web), PORT)
                    .refused(as.apply(web), as.apply(stranger), PORT)
                    .refused(as.apply(build), as.apply(web), PORT);
            for (Node node : List.of(lab.node(1), lab.node(2))) {
                TestPod host = TestPod.existing(lab, node.name(), ipv6 ? node.ipv6() + "/64" : node.address() + "/24");
                attempts.refused(as.apply(web), host, PORT).allowed(host, as.apply(stranger), PORT);
            }
            kubernetes.awaitVerdicts(attempts);
        }
        lab.inside("web", () -> PodSockets.connect("10.96.0.1", 443)).close();
        assertOnlyMirrorsAreReached();
        assertInvalidPolicyIsReported();
    }

    private void startCluster() throws IOException {
        Path dns = CoreDnsImage.create(lab.directory("coredns"), ZONE);
        kubernetes = RealKubernetes.start(lab, 2, new ClusterConditions().images(OciImage.archive(), dns));
        workstation = kubernetes.workstation();
        workstation.paste(
                "PATH='%s/deploy':$PATH".formatted(Environment.installation().getParent()));
        kubernetes.apply(RealKubernetes.manifest("{name: IPALLOC_RANGE6, value: '" + Lab.IPV6_RANGE + "'}"));
        kubernetes.kubectl("apply", "-f", "deploy/admission.yaml");
        kubernetes.apply(OBJECTS);
        for (String namespace : List.of("default", "team", "kube-system")) {
            kubernetes.await("create", "--namespace=" + namespace, "serviceaccount", "default");
        }
        kubernetes.apply(POD.formatted("coredns", "kube-system", "k8s-app: kube-dns", 2, CoreDnsImage.NAME));
        kubernetes.await("condition=Ready", "--namespace=kube-system", "pod", "coredns");
    }

    private TestPod pod(String name, String namespace, int node) throws IOException {
        kubernetes.apply(POD.formatted(name, namespace, "app: " + name, node, PauseImage.NAME));
        kubernetes.await("condition=Ready", "--namespace=" + namespace, "pod", name);
        return kubernetes.pod(namespace, name);
    }

    private void assertOnlyMirrorsAreReached() throws IOException {
        // The agent looks for the DNS Service only after the first rule by name is in force.
        Await.until(
                "the DNS Service in the rules",
                Lab.COMMAND_LIMIT,
                kubernetes::logs,
                () -> lab.node(1)
                        .run("nft", "list set inet fastdp-policy dns-servers4")
                        .output()
                        .contains(DNS));
        try (OutsideServers outside = new OutsideServers(lab.node(3), lab.node(1))) {
            lab.inside("build", () -> {
                PodSockets.lookUp(DNS, "pypi.org");
                PodSockets.lookUp(DNS, "deb.debian.org");
                PodSockets.connect("198.18.0.1", OutsideServers.PORT).close();
                PodSockets.lookUpOverTcp(DNS6, "repo.maven.apache.org");
                PodSockets.connect("198.18.0.2", OutsideServers.PORT).close();
                return true;
            });
            assertThat(Lab.run("build", "timeout", "2", "bash", "-c", ": >/dev/tcp/198.18.0.3/443")
                            .status())
                    .as("a timeout")
                    .isEqualTo(124);
            lab.inside("web", () -> {
                outside.assertOnlyLastIsReached("198.18.0.3");
                return true;
            });
        }
        String line = "default/build to 198.18.0.3, egress denied by Admin policy build-mirrors spec.egress[2]"
                + " (everything-else); the pod had looked up pypi.org";
        Await.until(
                line,
                Lab.COMMAND_LIMIT,
                kubernetes::logs,
                () -> kubernetes.logs().contains(line));
        assertThat(workstation.paste("kubectl fastdp policy explain build deb.debian.org 443"))
                .contains("accepted by Admin policy build-mirrors spec.egress[1]");
    }

    private void assertInvalidPolicyIsReported() throws IOException {
        Path file = Files.writeString(lab.directory("definition").resolve("typo.yaml"), """
                apiVersion: policy.networking.k8s.io/v1alpha2
                kind: ClusterNetworkPolicy
                metadata: {name: typo}
                spec:
                  tier: Admin
                  priority: 1
                  subject: {pods: {namespaceSelector: {}, podSelector: {matchLabels: {app: web}}}}
                  ingress: [{action: Deny, from: [{namespaces: {matchExpressions: [{key: a, operator: in, values: [b]}]}}]}]
                """);
        assertThat(workstation.paste("! kubectl fastdp policy check " + file))
                .containsIgnoringWhitespaces("is \"in\", not In");
        kubernetes.kubectl("apply", "-f", file.toString());
        Await.until(
                "an event",
                Lab.COMMAND_LIMIT,
                kubernetes::logs,
                () -> kubernetes
                        .kubectl("get", "events", "--field-selector=involvedObject.kind=ClusterNetworkPolicy")
                        .contains("denies all ingress traffic"));
    }
}
