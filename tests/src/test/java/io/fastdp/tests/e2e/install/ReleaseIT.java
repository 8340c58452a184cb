package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * Checks the files of {@code scripts/release}, and releases the same commit a second time: from a source archive, in
 * another directory, with another umask and time zone, and to a registry on the lab's loopback interface.
 */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.REGISTRY, Need.TRIAL_RELEASE})
class ReleaseIT {
    private static final Duration LIMIT = Duration.ofMinutes(60);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String REGISTRY = "127.0.0.1:5000";
    private static final String IMAGE = "fastdp-VERSION-image.tar";
    /** The ELF machine number of each architecture. */
    private static final Map<String, Integer> MACHINES = Map.of("amd64", 62, "arm64", 183);

    @AutoClose
    private final Lab lab = Lab.open();

    private final Path folder = lab.directory("release");
    private final String version = Releases.trialVersion();
    private final String image = REGISTRY + "/fastdp:" + version;

    @Test
    void theChecksumsCoverAllFiles() {
        String checked = shell("cd '%s' && sha256sum --check SHA256SUMS".formatted(Releases.trial("")));

        assertThat(checked.lines().map(line -> line.replace(": OK", "")))
                .containsExactlyInAnyOrderElementsOf(
                        shell("find '%s' -type f ! -name SHA256SUMS -printf '%%P\\n'".formatted(Releases.trial("")))
                                .lines()
                                .toList())
                .contains("fastdp_" + version + "_amd64.deb", "fastdp-" + version + "-linux-amd64.tar.gz")
                .contains("fastdp_" + version + "_arm64.deb", "fastdp-" + version + "-linux-arm64.tar.gz");
    }

    @Test
    void theChartAndTheManifestsNameTheImage() {
        String chart = new Helm(Releases.trial("fastdp-VERSION.tgz")).template().call();
        String manifests = shell("cd '%s' && grep -rh image: deploy overlays".formatted(Releases.trial("")));

        for (String text : List.of(chart, manifests)) {
            assertThat(text.lines().filter(line -> line.contains("image:")))
                    .isNotEmpty()
                    .allMatch(line -> line.endsWith("image: " + image));
        }
        assertThat(new Helm(Releases.trial("fastdp-VERSION.tgz")).show().chart().call())
                .contains("\nversion: " + version, "appVersion: " + version);
    }

    @Test
    void theBillOfAnImageListsItsPackagesJavaAndTheLibraries() throws IOException {
        for (String architecture : MACHINES.keySet()) {
            JsonNode bill = JSON.readTree(Releases.trial("fastdp-VERSION-image-" + architecture + ".cdx.json")
                    .toFile());

            assertThat(bill.at("/metadata/component/version").asString()).isEqualTo(version);
            assertThat(bill.path("components").findValuesAsString("name"))
                    .contains("libc6", "iptables", "openjdk", "guava");
            assertThat(bill.findValuesAsString("purl"))
                    .anyMatch(purl -> purl.matches("pkg:deb/debian/libc6@.*\\?arch=" + architecture));
        }
    }

    @Test
    void aSecondReleaseDiffersOnlyInClassDataAndContainerdPullsIt() throws IOException {
        startRegistry();

        Path second = releaseAgain();

        String imageFile = Releases.trial(IMAGE).getFileName().toString();
        assertThat(checksums(second, imageFile)).isEqualTo(checksums(Releases.trial(""), imageFile));
        for (String architecture : MACHINES.keySet()) {
            assertThat(withoutClassData(second.resolve(imageFile), architecture))
                    .isEqualTo(withoutClassData(Releases.trial(IMAGE), architecture));
        }

        startContainerd();
        Path own = pull("own", "");
        assertThat(machine(own)).containsOnly(MACHINES.get(Releases.architecture()));
        assertThat(shell("FASTDP_JAVA_HOME=/opt/java unshare --mount --pid --fork --mount-proc=\"$PWD/own/proc\""
                        + " chroot own /opt/fastdp/bin/fastdp version"))
                .isEqualTo("fastdp " + version + "\n");
        for (String architecture : MACHINES.keySet()) {
            assertThat(machine(pull(architecture, "--platform linux/" + architecture)))
                    .containsOnly(MACHINES.get(architecture));
        }
    }

    /** The lab has no network, so the second release gets the Debian packages that the first has downloaded. */
    private Path releaseAgain() {
        shell("""
                git -C '%1$s' archive --prefix=second/ HEAD | tar -x
                (cd '%1$s' && tar -c target/image-*/packages* target/jdk-*) | tar -x -C second
                tar -xzf '%2$s' --wildcards --to-stdout '*/lib/classes.list' >classes.list
                umask 077
                TZ=Asia/Tokyo second/scripts/release --registry %3$s --class-list classes.list
                """.formatted(Releases.trialClone(), Releases.trial("fastdp-VERSION-linux-amd64.tar.gz"), REGISTRY));
        return folder.resolve("second/target/release");
    }

    private static List<String> checksums(Path release, String except) throws IOException {
        return Files.readAllLines(release.resolve("SHA256SUMS")).stream()
                .filter(line -> !line.endsWith(except))
                .toList();
    }

    /** Returns an image's configuration without the digest of the last layer, which must hold only class data. */
    private JsonNode withoutClassData(Path archive, String architecture) throws IOException {
        shell("rm -rf one; skopeo --override-arch %s copy -q 'oci-archive:%s' dir:one"
                .formatted(architecture, archive));
        JsonNode manifest = JSON.readTree(folder.resolve("one/manifest.json").toFile());
        int last = manifest.path("layers").size() - 1;
        assertThat(shell("tar -tzf " + blob(manifest.path("layers").path(last))).lines())
                .allMatch(file -> file.matches("opt/fastdp/lib/(classes\\.list|fastdp-\\d+\\.jsa)"));
        JsonNode config = JSON.readTree(blob(manifest.path("config")).toFile());
        assertThat(config.path("architecture").asString()).isEqualTo(architecture);
        ((ArrayNode) config.at("/rootfs/diff_ids")).remove(last);
        return config;
    }

    private Path blob(JsonNode descriptor) {
        return folder.resolve("one")
                .resolve(descriptor.path("digest").asString().replace("sha256:", ""));
    }

    private void startRegistry() throws IOException {
        Path config =
                Files.writeString(folder.resolve("registry.yaml"), """
                version: 0.1
                storage: {filesystem: {rootdirectory: "%s"}}
                http: {addr: "%s"}
                """.formatted(folder.resolve("registry"), REGISTRY));
        RunningCommand registry = lab.startOutside("registry", "docker-registry", "serve", config.toString());
        Await.until(
                "the registry",
                Lab.COMMAND_LIMIT,
                registry::tail,
                () -> Lab.shell("curl -sf --noproxy '*' http://" + REGISTRY + "/v2/")
                        .succeeded());
    }

    private void startContainerd() throws IOException {
        Path config = Files.writeString(folder.resolve("containerd.toml"), """
                version = 2
                root = "%1$s/containerd/root"
                state = "%1$s/containerd/state"
                disabled_plugins = ["io.containerd.grpc.v1.cri"]
                grpc = {address = "%1$s/containerd.sock"}
                """.formatted(folder));
        RunningCommand containerd = lab.startOutside("containerd", "containerd", "--config=" + config);
        Await.until(
                "containerd",
                Lab.COMMAND_LIMIT,
                containerd::tail,
                () -> Files.exists(folder.resolve("containerd.sock")));
    }

    /** Pulls the image into an empty namespace of containerd, and returns a directory with its files. */
    private Path pull(String name, String platform) {
        shell("""
                export CONTAINERD_ADDRESS=$PWD/containerd.sock CONTAINERD_NAMESPACE=%1$s CONTAINERD_SNAPSHOTTER=native
                ctr images pull %2$s %3$s >/dev/null
                mkdir -p mounted
                unshare --mount sh -ec 'ctr images mount %2$s %3$s mounted && cp -a mounted %1$s'
                """.formatted(name, platform, image));
        return folder.resolve(name);
    }

    /** Returns the machine numbers of Java, Debian's shell and fastdp's own native program. */
    private static List<Integer> machine(Path root) throws IOException {
        List<Integer> machines = new ArrayList<>();
        for (String program : List.of("opt/java/bin/java", "usr/bin/dash", "opt/fastdp/bin/fastdp-cni")) {
            machines.add(Byte.toUnsignedInt(Files.readAllBytes(root.resolve(program))[18]));
        }
        return machines;
    }

    private String shell(String script) {
        return RunningCommand.run(LIMIT, "env", "-C", folder.toString(), "sh", "-ec", script)
                .orFail()
                .output();
    }
}
