package io.fastdp.tests.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the manifests of a secondary network, and the chart's {@code mode: secondary}. */
@Tag("slow")
class SecondaryManifestTest {

    @ParameterizedTest
    @CsvSource({"secondary.yaml, remove=false", "secondary-remove.yaml, remove=true"})
    void theChartRendersTheManifest(String file, String remove) throws IOException {
        assertThat(Manifest.parse(Manifest.renderChart("mode=secondary", remove))
                        .objects())
                .containsExactlyInAnyOrderElementsOf(Manifest.read(file).objects());
    }

    @ParameterizedTest
    @CsvSource({"secondary.yaml, fastdp.yaml", "secondary-remove.yaml, remove.yaml"})
    void thePodDiffersFromThePrimaryOneOnlyInVariablesAndRights(String secondary, String primary) throws IOException {
        assertThat(Manifest.read(secondary).pod())
                .usingRecursiveComparison()
                .ignoringFieldsMatchingRegexes("volumes", "serviceAccountName", ".*\\.(env|ports|volumeMounts|add)")
                .isEqualTo(Manifest.read(primary).pod());
    }

    @ParameterizedTest
    @CsvSource({"remove=false", "remove=true"})
    void noObjectHasANameOfThePrimaryNetwork(String remove) {
        assertThat(Manifest.renderChart("mode=secondary", "monitoring=true", remove))
                .doesNotContain("name: weave-net", "name: fastdp-remove", "name: fastdp-dashboard")
                .doesNotContain("/var/lib/weave");
    }

    @Test
    void theChartRejectsDirectRouting() {
        assertThatThrownBy(() -> Manifest.renderChart("mode=secondary", "env.DIRECT_ROUTING=1"))
                .hasMessageContaining("the nodes do not route a secondary network");
    }

    @Test
    void theAgentDoesNotStartWithoutItsSecret() throws IOException {
        assertThat(Manifest.read("secondary.yaml").agent().getEnv())
                .filteredOn(variable -> variable.getName().equals("WEAVE_PASSWORD"))
                .extracting(variable -> variable.getValueFrom().getSecretKeyRef())
                .containsExactly(new SecretKeySelector("password", "fastdp-secondary", null));
    }

    @Test
    void anExplicitlyEmptyPasswordRemovesTheVariable() {
        assertThat(Manifest.renderChart("mode=secondary", "env.WEAVE_PASSWORD="))
                .doesNotContain("WEAVE_PASSWORD");
    }

    @Test
    void aNamedSecretReplacesTheDefaultOne() throws IOException {
        Manifest manifest = Manifest.parse(Manifest.renderChart("mode=secondary", "passwordSecret=mine"));

        assertThat(manifest.agent().getEnv())
                .filteredOn(variable -> variable.getName().equals("WEAVE_PASSWORD"))
                .extracting(variable -> variable.getValueFrom().getSecretKeyRef())
                .containsExactly(new SecretKeySelector("password", "mine", null));
    }

    @Test
    void thePodReservesTheMetricsPortOnlyForAPodMonitor() throws IOException {
        assertThat(Manifest.read("secondary.yaml").agent().getPorts()).isEmpty();
        assertThat(Manifest.renderChart("mode=secondary", "monitoring=true"))
                .contains("containerPort: 6782", "name: metrics");
    }

    @Test
    void theClusterRoleOnlyReads() throws IOException {
        assertThat(Manifest.read("secondary.yaml").one(ClusterRole.class).getRules())
                .flatExtracting(PolicyRule::getVerbs)
                .containsOnly("get", "list", "watch");
    }

    @Test
    void noContainerCanChangeTheCniConfigurationOrRunsInThePrimaryMode() throws IOException {
        Manifest agents = Manifest.read("secondary.yaml");
        List<Container> containers = List.of(
                agents.init(),
                agents.agent(),
                Manifest.read("secondary-remove.yaml").init());

        assertThat(containers).allSatisfy(container -> {
            assertThat(container.getEnv()).contains(new EnvVar("SECONDARY_NETWORK", "1", null));
            assertThat(container.getVolumeMounts())
                    .filteredOn(mount -> mount.getName().equals("cni-conf"))
                    .allMatch(mount -> Boolean.TRUE.equals(mount.getReadOnly()));
        });
    }

    @Test
    void aPresetSetsTheDirectoriesButNotThePrimaryNetworksRange() throws IOException {
        Manifest manifest = Manifest.parse(Manifest.renderChart("mode=secondary", "preset=k3s"));

        assertThat(manifest.pod().getVolumes())
                .extracting(volume -> volume.getHostPath().getPath())
                .contains("/var/lib/rancher/k3s/data/cni", "/var/lib/rancher/k3s/agent/etc/cni/net.d");
        assertThat(Stream.of(manifest.init(), manifest.agent()).flatMap(container -> container.getEnv().stream()))
                .extracting(EnvVar::getName)
                .doesNotContain("IPALLOC_RANGE");
    }
}
