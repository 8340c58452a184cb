package io.fastdp.tests.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fastdp.feature.cli.BooleanText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the Helm chart by rendering it with Helm. */
@Tag("slow")
class ChartTest {

    private static final Helm CHART =
            new Helm(Manifest.DEPLOY.resolve("chart").toAbsolutePath().normalize());

    @Test
    void withoutValuesItIsTheManifest() throws IOException {
        assertThat(rendered(CHART.template())).isEqualTo(Manifest.ours());
    }

    @Test
    void isAsHelmWantsAChart() {
        LintResult result = CHART.lint().strict().call();

        assertThat(result.isFailed()).as(result.getMessages().toString()).isFalse();
    }

    @Test
    void valuesReachTheContainers(@TempDir Path directory) throws IOException {
        Path values = Files.writeString(directory.resolve("values.yaml"), """
                image: registry.example/fastdp:1
                env: {IPALLOC_RANGE: 10.40.0.0/16, WEAVE_MTU: 1400, EXPECT_NPC: "1"}
                passwordSecret: weave-passwd
                args: [--log-level=debug]
                resources: {limits: {memory: 200Mi}}
                hostPID: true
                """);

        Manifest manifest = rendered(CHART.template().withValuesFile(values));

        assertThat(List.of(manifest.init(), manifest.agent())).allSatisfy(container -> {
            assertThat(container.getImage()).isEqualTo("registry.example/fastdp:1");
            assertThat(texts(container.getEnv()))
                    .containsEntry("IPALLOC_RANGE", "10.40.0.0/16")
                    .containsEntry("WEAVE_MTU", "1400")
                    .containsEntry("EXPECT_NPC", "1");
            assertThat(container.getEnv()).extracting(EnvVar::getName).doesNotHaveDuplicates();
        });
        assertThat(manifest.agent().getEnv())
                .filteredOn(variable -> variable.getName().equals("WEAVE_PASSWORD"))
                .singleElement()
                .satisfies(password -> assertThat(
                                password.getValueFrom().getSecretKeyRef().getName())
                        .isEqualTo("weave-passwd"));
        assertThat(manifest.agent().getArgs()).containsExactly("--log-level=debug");
        assertThat(manifest.agent().getResources().getLimits()).containsOnlyKeys("memory");
        assertThat(manifest.agent().getSecurityContext().getCapabilities().getAdd())
                .contains("SYS_PTRACE");
        assertThat(manifest.pod().getHostPID()).isTrue();
        assertThat(manifest.init().getArgs()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mode=primary", "mode=secondary", "remove=true"})
    void pullSecretReachesEveryKindOfPod(String kind) {
        assertThat(Manifest.renderChart(kind, "imagePullSecrets=registry"))
                .containsPattern("imagePullSecrets:\\s+- name: registry\n");
    }

    @Test
    void pullSecretsAreNamesOrReferences(@TempDir Path directory) throws IOException {
        Path values = Files.writeString(directory.resolve("values.yaml"), "imagePullSecrets: [first, {name: second}]");

        assertThat(rendered(CHART.template().withValuesFile(values)).pod().getImagePullSecrets())
                .extracting(LocalObjectReference::getName)
                .containsExactly("first", "second");
    }

    @Test
    void pullSecretWithoutANameIsRefused() {
        assertThatThrownBy(() -> Manifest.renderChart("imagePullSecrets[0].secret=registry"))
                .hasMessageContaining("imagePullSecrets has an entry without a name");
    }

    @Test
    void mountedPasswordReplacesTheVariableThatWouldOverrideIt() throws IOException {
        String secondary = Manifest.renderChart("mode=secondary", "passwordSecret=mine", "mountPassword=yes");

        assertThat(secondary)
                .contains("WEAVE_PASSWORD_FILE", "secretName: mine", "mountPath: /etc/fastdp")
                .doesNotContain("secretKeyRef");
        assertThatThrownBy(() -> Manifest.renderChart("mountPassword=true")).hasMessageContaining("passwordSecret");
    }

    @Test
    void valuesOverrideAConfiguration() throws IOException {
        String rendered = Manifest.renderChart(
                "configuration=trusted-lan", "env.EBPF=0", "env.IPALLOC_RANGE=10.9.0.0/16", "passwordSecret=mine");
        Manifest manifest = Manifest.parse(rendered);

        assertThat(manifest.agent().getEnv()).extracting(EnvVar::getName).doesNotHaveDuplicates();
        assertThat(texts(manifest.agent().getEnv()))
                .containsEntry("EBPF", "0")
                .containsEntry("IPALLOC_RANGE", "10.9.0.0/16");
        assertThat(rendered).contains("secretName: mine");
        assertThatThrownBy(() -> Manifest.renderChart("configuration=fast"))
                .hasMessageContaining("encrypted, nat, trusted-lan");
        assertThatThrownBy(() -> Manifest.renderChart("configuration=nat", "mode=secondary"))
                .hasMessageContaining("primary");
    }

    @Test
    void admissionPolicyHasTheNameOfItsReleasesMode() {
        assertThat(Manifest.renderChart("admissionPolicy=true")).contains("policyName: fastdp-primary-chart");
        assertThat(Manifest.renderChart("admissionPolicy=true", "mode=secondary"))
                .contains("policyName: fastdp-secondary-chart");
        assertThat(Manifest.renderChart("admissionPolicy=true", "skipAdmissionPolicy=true"))
                .doesNotContain("ValidatingAdmissionPolicy");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node3,node4.example", "node3 node4.example node3"})
    void eachExcludedNodeHasARequirementOfItsOwn(String names) throws IOException {
        for (String kind : List.of("remove=false", "remove=true")) {
            var required = Manifest.parse(Manifest.renderChart(kind, "excludeNodes=" + names))
                    .pod()
                    .getAffinity()
                    .getNodeAffinity()
                    .getRequiredDuringSchedulingIgnoredDuringExecution();

            assertThat(required.getNodeSelectorTerms().get(0).getMatchFields())
                    .extracting(field -> field.getOperator() + field.getValues())
                    .containsExactly("NotIn[node3]", "NotIn[node4.example]");
        }
    }

    @Test
    void valuesOverrideThePreset() throws IOException {
        Manifest manifest = Manifest.parse(Manifest.renderChart(
                "preset=Talos",
                "env.IPALLOC_RANGE=10.32.0.0/12",
                "cni.binDir=/var/cni/",
                "stateDir=/var/mnt/fastdp",
                "loadKernelModules=true"));

        assertThat(texts(manifest.agent().getEnv()))
                .containsEntry("IPALLOC_RANGE", "10.32.0.0/12")
                .containsEntry("HOST_CNI_BIN_DIR", "/var/cni");
        assertThat(hostPaths(manifest))
                .contains("/var/cni", "/var/mnt/fastdp", "/lib/modules")
                .doesNotContain("/opt", "/home", "/var/lib/weave");
        assertThat(manifest.init().getSecurityContext().getCapabilities().getAdd())
                .contains("SYS_MODULE");
    }

    @Test
    void talosPresetMountsOnlyWhatTalosHasOrCanCreate() throws IOException {
        for (String remove : List.of("remove=false", "remove=true")) {
            String yaml = Manifest.renderChart("preset=talos", remove);

            assertThat(yaml).doesNotContain("SYS_MODULE");
            assertThat(hostPaths(Manifest.parse(yaml)))
                    .allMatch(path -> path.matches("/(opt|var|run|proc)/.*|/etc/cni|/etc/machine-id"));
        }
    }

    @Test
    void removeRendersOnlyTheRemovalManifest() throws IOException {
        Manifest removal = Manifest.parse(Files.readString(Manifest.DEPLOY.resolve("remove.yaml")));

        assertThat(Manifest.parse(Manifest.renderChart("remove=true", "preset=k3s", "monitoring=true", "hostPID=true")))
                .isEqualTo(removal);
    }

    @Test
    void theOverlaysCopiesOfManifestsAreCurrent() {
        assertThat(Manifest.DEPLOY.resolveSibling("overlays/components/admission/admission.yaml"))
                .as("run: cp deploy/admission.yaml overlays/components/admission/")
                .hasSameTextualContentAs(Manifest.DEPLOY.resolve("admission.yaml"));
        assertThat(Manifest.DEPLOY.resolveSibling("overlays/remove/default/remove.yaml"))
                .as("run: cp deploy/remove.yaml overlays/remove/default/")
                .hasSameTextualContentAs(Manifest.DEPLOY.resolve("remove.yaml"));
    }

    @Test
    void invalidValuesAreNamedWithTheRemedy() {
        Map.of(
                        "preset=k8s", "preset \"k8s\" is unknown: choose one of k0s, k3s, microk8s, rke2, talos",
                        "cni.binDir=opt/cni", "cni.binDir is \"opt/cni\": give the absolute path",
                        "cni.confDir=/", "cni.confDir is \"/\": give the absolute path",
                        "stateDir=/var/../etc", "stateDir is \"/var/../etc\": give the absolute path",
                        "cni.bindir=/opt", "cni.bindir is unknown: the values are cni.binDir and cni.confDir",
                        "cni=none", "cni is \"none\": set cni.binDir or cni.confDir",
                        "loadKernelModules=never", "loadKernelModules is \"never\": set it to true or false",
                        "mode=second", "mode is \"second\": set it to primary or secondary",
                        "env.SECONDARY_NETWORK=1", "env.SECONDARY_NETWORK is set: set the value mode instead",
                        "remove=all", "remove is \"all\": set it to true or false")
                .forEach((value, message) ->
                        assertThatThrownBy(() -> Manifest.renderChart(value)).hasMessageContaining(message));
    }

    @Test
    void switchesTakeTheAgentsWords() {
        for (String word : List.of("1", "t", "True", "y", "yes", "ON", "0", "f", "False", "n", "no", "OFF")) {
            assertThat(Manifest.renderChart("hostPID=" + word).contains("hostPID: true"))
                    .as(word)
                    .isEqualTo(BooleanText.parse(word).orElseThrow());
        }
        for (String off : List.of("monitoring=off", "monitoring.enabled=false", "remove=no")) {
            assertThat(Manifest.renderChart(off)).as(off).isEqualTo(Manifest.renderChart());
        }
    }

    private static List<String> hostPaths(Manifest manifest) {
        return manifest.pod().getVolumes().stream()
                .map(volume -> volume.getHostPath().getPath())
                .toList();
    }

    private static Map<String, String> texts(List<EnvVar> environment) {
        return environment.stream()
                .filter(variable -> variable.getValue() != null)
                .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
    }

    private static Manifest rendered(TemplateCommand command) throws IOException {
        return Manifest.parse(command.withName("fastdp").call());
    }
}
