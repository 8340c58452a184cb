package io.fastdp.tests.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.DaemonSetSpec;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleRef;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

class ManifestTest {

    private static final Map<String, String> LABELS = Map.of("name", "weave-net");

    @Test
    void aFieldThatKubernetesDoesNotKnowIsFound() throws IOException {
        String yaml = Files.readString(Manifest.DEPLOY.resolve("fastdp.yaml"));

        String misspelt = yaml.replace("mountPropagation", "mountPropagatoin");

        assertThat(misspelt).isNotEqualTo(yaml);
        assertThatThrownBy(() -> Manifest.parse(misspelt))
                .isInstanceOf(UnrecognizedPropertyException.class)
                .hasMessageContaining("mountPropagatoin");
    }

    @Test
    void theObjectsMatchWeaveNetsInOrder() throws IOException {
        List<HasMetadata> objects = Manifest.ours().objects();

        assertThat(objects)
                .extracting(HasMetadata::getKind)
                .containsExactly(
                        "ServiceAccount", "ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding", "DaemonSet");
        assertThat(objects).allSatisfy(object -> {
            assertThat(object.getMetadata().getName()).isEqualTo("weave-net");
            assertThat(object.getMetadata().getLabels()).isEqualTo(LABELS);
            assertThat(object.getMetadata().getNamespace())
                    .isEqualTo(object.getKind().startsWith("Cluster") ? null : "kube-system");
        });
    }

    @Test
    void theDaemonSetReplacesThatOfWeaveNet() throws IOException {
        DaemonSetSpec daemons = Manifest.ours().daemonSet().getSpec();
        PodSpec pod = daemons.getTemplate().getSpec();

        assertThat(daemons.getSelector().getMatchLabels()).isEqualTo(LABELS);
        assertThat(daemons.getTemplate().getMetadata().getLabels()).isEqualTo(LABELS);
        assertThat(daemons.getMinReadySeconds()).isEqualTo(5);
        assertThat(pod.getHostNetwork()).isTrue();
        assertThat(pod.getDnsPolicy()).isEqualTo("ClusterFirstWithHostNet");
        assertThat(pod.getPriorityClassName()).isEqualTo("system-node-critical");
        assertThat(pod.getTolerations())
                .extracting(toleration -> toleration.getOperator() + " " + toleration.getEffect())
                .containsExactlyInAnyOrder("Exists NoSchedule", "Exists NoExecute");
        assertThat(pod.getInitContainers()).extracting(Container::getName).containsExactly("weave-init");
        assertThat(pod.getContainers()).extracting(Container::getName).containsExactly("weave");
    }

    /** An apply over Weave Net's objects would be refused otherwise. */
    @Test
    void immutableFieldsMatchWeaveNets() throws IOException {
        Manifest ours = Manifest.ours();

        assertThat(ours.daemonSet().getApiVersion()).isEqualTo("apps/v1");
        assertThat(ours.daemonSet().getSpec().getSelector())
                .isEqualTo(new LabelSelectorBuilder().withMatchLabels(LABELS).build());
        assertThat(ours.one(ClusterRoleBinding.class).getRoleRef())
                .isEqualTo(new RoleRef("rbac.authorization.k8s.io", "ClusterRole", "weave-net"));
        assertThat(ours.one(RoleBinding.class).getRoleRef())
                .isEqualTo(new RoleRef("rbac.authorization.k8s.io", "Role", "weave-net"));
    }

    /** Nodes are replaced one by one, and the role is everybody's from the first moment. */
    @Test
    void runningWeaveNetPodsKeepTheirPermissions() throws IOException {
        List<PolicyRule> rules = Manifest.ours().one(ClusterRole.class).getRules();

        assertThat(rules)
                .filteredOn(rule -> rule.getVerbs().containsAll(List.of("get", "list", "watch")))
                .flatExtracting(rule -> rule.getApiGroups().stream()
                        .flatMap(group -> rule.getResources().stream().map(resource -> group + "/" + resource))
                        .toList())
                .contains("/pods", "/namespaces", "/nodes", "networking.k8s.io/networkpolicies");
    }

    @Test
    void whatIsMountedIsThereOnce() throws IOException {
        Manifest ours = Manifest.ours();

        List<String> volumes =
                ours.pod().getVolumes().stream().map(Volume::getName).toList();

        assertThat(volumes).doesNotHaveDuplicates();
        assertThat(Stream.of(ours.init(), ours.agent())
                        .flatMap(container -> container.getVolumeMounts().stream())
                        .map(VolumeMount::getName)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(volumes);
        assertThat(List.of(ours.init(), ours.agent()))
                .allSatisfy(container -> assertThat(container.getVolumeMounts())
                        .extracting(VolumeMount::getMountPath)
                        .doesNotHaveDuplicates());
    }

    @Test
    void containersMayDoNoMoreThanTheyMust() throws IOException {
        Manifest ours = Manifest.ours();

        assertThat(List.of(ours.init(), ours.agent())).allSatisfy(container -> {
            assertThat(container.getSecurityContext().getPrivileged())
                    .as("said, or an apply may leave Weave Net's")
                    .isFalse();
            assertThat(container.getSecurityContext().getReadOnlyRootFilesystem())
                    .isTrue();
            assertThat(container.getSecurityContext().getCapabilities().getDrop())
                    .containsExactly("ALL");
        });
    }

    @Test
    void rolesAndBindingsNameEachOther() throws IOException {
        Manifest ours = Manifest.ours();
        RoleBinding binding = ours.one(RoleBinding.class);
        ClusterRoleBinding clusterBinding = ours.one(ClusterRoleBinding.class);

        assertThat(binding.getRoleRef().getKind())
                .isEqualTo(ours.one(Role.class).getKind());
        assertThat(clusterBinding.getRoleRef().getKind())
                .isEqualTo(ours.one(ClusterRole.class).getKind());
        assertThat(List.of(binding.getRoleRef(), clusterBinding.getRoleRef()))
                .allSatisfy(role -> assertThat(role.getName()).isEqualTo("weave-net"));
        assertThat(Stream.of(binding.getSubjects(), clusterBinding.getSubjects())
                        .flatMap(List::stream))
                .allSatisfy(subject -> {
                    assertThat(subject.getKind())
                            .isEqualTo(ours.one(ServiceAccount.class).getKind());
                    assertThat(subject.getName()).isEqualTo(ours.pod().getServiceAccountName());
                    assertThat(subject.getNamespace()).isEqualTo("kube-system");
                });
    }

    @Test
    void bothContainersAreOfTheImageOfThisVersion() throws IOException {
        String image = "localhost/fastdp:" + version();
        JsonNode chart = Manifest.YAML.readTree(
                Manifest.DEPLOY.resolve("chart/Chart.yaml").toFile());

        assertThat(Manifest.ours().init().getImage()).isEqualTo(image);
        assertThat(Manifest.ours().agent().getImage()).isEqualTo(image);
        assertThat(Manifest.YAML
                        .readTree(Manifest.DEPLOY.resolve("remove.yaml").toFile())
                        .findValuesAsString("image"))
                .containsExactly(image, image);
        assertThat(chart.path("version").asString()).isEqualTo(version());
        assertThat(chart.path("appVersion").asString()).isEqualTo(version());
    }

    @Test
    void theProbeAsksWhereTheAgentListens() throws IOException {
        var probe = Manifest.ours().agent().getReadinessProbe().getHttpGet();

        assertThat(probe.getHost() + ":" + probe.getPort().getIntVal()).isEqualTo("127.0.0.1:6784");
        assertThat(Manifest.ours().agent().getEnv())
                .extracting(EnvVar::getName)
                .contains("HOSTNAME")
                .doesNotContain("WEAVE_HTTP_ADDR");
    }

    /** Its liveness is judged when it listens, however long that takes on a busy node. */
    @Test
    void agentThatStartsSlowlyIsNotKilled() throws IOException {
        Probe startup = Manifest.ours().agent().getStartupProbe();

        assertThat(startup.getHttpGet())
                .isEqualTo(Manifest.ours().agent().getLivenessProbe().getHttpGet());
        assertThat(startup.getPeriodSeconds() * startup.getFailureThreshold()).isGreaterThanOrEqualTo(600);
    }

    /** As {@code ClusterNode} counts them. */
    @Test
    void agentsRunOnNodesOfLinuxThatAreNotVirtual() throws IOException {
        JsonNode removal = Manifest.YAML
                .readTree(Manifest.DEPLOY.resolve("remove.yaml").toFile())
                .at("/spec/template/spec");

        for (PodSpec pod : List.of(Manifest.ours().pod(), Manifest.YAML.treeToValue(removal, PodSpec.class))) {
            assertThat(pod.getNodeSelector()).isEqualTo(Map.of("kubernetes.io/os", "linux"));
            assertThat(pod.getAffinity()
                            .getNodeAffinity()
                            .getRequiredDuringSchedulingIgnoredDuringExecution()
                            .getNodeSelectorTerms())
                    .singleElement()
                    .satisfies(term -> assertThat(term.getMatchExpressions())
                            .containsExactly(new NodeSelectorRequirement("type", "NotIn", List.of("virtual-kubelet"))));
        }
    }

    @Test
    void variablesAreThoseThatTheProgramReads() throws IOException {
        String documented = Files.readString(Path.of("..", "docs", "reference", "kubernetes.md"));

        assertThat(Stream.of(Manifest.ours().init(), Manifest.ours().agent())
                        .flatMap(container -> container.getEnv().stream())
                        .map(EnvVar::getName))
                .allSatisfy(name -> assertThat(documented).contains("| `" + name + "` |"));
    }

    @Test
    void theKustomizationIsTheManifest() throws IOException {
        JsonNode kustomization = Manifest.YAML.readTree(
                Manifest.DEPLOY.resolve("kustomization.yaml").toFile());

        assertThat(kustomization.properties())
                .extracting(Map.Entry::getKey)
                .containsExactlyInAnyOrder("apiVersion", "kind", "resources");
        assertThat(kustomization.path("resources"))
                .extracting(JsonNode::asString)
                .containsExactly("fastdp.yaml");
    }

    private static String version() throws IOException {
        Matcher version =
                Pattern.compile("<revision>([^<]+)</revision>").matcher(Files.readString(Path.of("..", "pom.xml")));
        assertThat(version.find()).isTrue();
        return version.group(1);
    }
}
