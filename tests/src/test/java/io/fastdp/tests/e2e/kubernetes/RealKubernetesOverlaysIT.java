package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fastdp.tests.deploy.Manifest;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that Kustomize renders the same objects from each overlay as Helm does from the chart. It starts no cluster. */
@AnyConfiguration(repeatedInMain = false)
@Needs(Need.KUBERNETES)
class RealKubernetesOverlaysIT {
    private static final Path OVERLAYS = Path.of("overlays").toAbsolutePath();
    private static final List<String> CONFIGURATIONS = List.of("encrypted", "trusted-lan", "nat");

    @Test
    void eachPresetInstallsAndRemovesLikeItsOverlays() throws IOException {
        List<String> presets = Files.readAllLines(Manifest.DEPLOY.resolve("chart/presets.yaml")).stream()
                .filter(line -> line.matches("\\w+:"))
                .map(line -> line.replace(":", ""))
                .toList();

        assertThat(OVERLAYS.toFile().list())
                .filteredOn(name -> !List.of("components", "remove").contains(name) && !CONFIGURATIONS.contains(name))
                .containsExactlyInAnyOrderElementsOf(presets);
        for (String preset : presets) {
            Path removal = OVERLAYS.resolve("remove/" + preset);
            assertSame(OVERLAYS.resolve(preset), "preset=" + preset);
            for (String name : CONFIGURATIONS) {
                assertSame(OVERLAYS.resolve(name).resolve(preset), "configuration=" + name, "preset=" + preset);
            }
            assertSame(
                    Files.exists(removal) ? removal : removal.resolveSibling("default"),
                    "preset=" + preset,
                    "remove=true");
        }
    }

    @Test
    void eachConfigurationEqualsItsOverlay() throws IOException {
        for (String name : CONFIGURATIONS) {
            assertSame(OVERLAYS.resolve(name), "configuration=" + name);
        }
    }

    @Test
    void componentsEqualTheirValues(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("kustomization.yaml"), """
                resources: [%1$s/k3s]
                components: [%1$s/components/no-kernel-modules, %1$s/components/host-pid]
                """.formatted(
                        directory.toRealPath().relativize(OVERLAYS)));

        assertSame(directory, "preset=k3s", "loadKernelModules=false", "hostPID=true");
    }

    private static void assertSame(Path overlay, String... values) throws IOException {
        String kubectl = Need.KUBERNETES.location().resolve("kubectl").toString();
        String rendered = RunningCommand.run(Lab.COMMAND_LIMIT, kubectl, "kustomize", overlay.toString())
                .orFail()
                .output();

        // The chart includes the policy only if an API server has the resource.
        Map<Boolean, List<String>> byIsPolicy = Stream.of(rendered.split("(?m)^---\n"))
                .collect(Collectors.partitioningBy(each -> each.contains("kind: ValidatingAdmissionPolicy")));
        boolean isConfiguration = values[0].startsWith("configuration=");

        assertThat(byIsPolicy.get(true)).as(overlay.toString()).hasSize(isConfiguration ? 2 : 0);
        assertThat(sorted(String.join("---\n", byIsPolicy.get(false))))
                .as(overlay.toString())
                .containsExactlyInAnyOrderElementsOf(sorted(Manifest.renderChart(values)));
    }

    /** Sorts the lists whose order has no meaning. */
    private static List<HasMetadata> sorted(String yaml) throws IOException {
        Manifest manifest = Manifest.parse(yaml);
        manifest.pod().getVolumes().sort(Comparator.comparing(Volume::getName));
        for (Container container : List.of(manifest.init(), manifest.agent())) {
            container.getEnv().sort(Comparator.comparing(EnvVar::getName));
            container.getVolumeMounts().sort(Comparator.comparing(VolumeMount::getName));
        }
        return manifest.objects();
    }
}
