package io.fastdp.agent.cli.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.node.KubeRemoveCommand;
import io.fastdp.base.json.Json;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code setup-cni} and {@code kube-remove} treat the standard plugins, which are shell scripts here. */
class StandardPluginsTest {
    private static final String ANSWERS = "echo '{\"supportedVersions\":[\"0.3.0\",\"1.0.0\"]}'";

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Console console = new Console(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));

    @TempDir
    private Path folder;

    private BandwidthSupport.KernelProbe kernel = Optional::empty;
    private Path bundled = Path.of("");
    private Path plugins = Path.of("");
    private Path configs = Path.of("");
    private Path config = Path.of("");

    @BeforeEach
    void anImageAndAnEmptyHost() throws IOException {
        Files.writeString(folder.resolve("fastdp-cni"), "program");
        bundled = Files.createDirectory(folder.resolve("bundled"));
        plugins = Files.createDirectories(folder.resolve("host/opt/cni/bin"));
        configs = Files.createDirectories(folder.resolve("host/etc/cni/net.d"));
        config = configs.resolve(CniInstaller.CONFIG);
        bundle("first");
    }

    @Test
    void missingPluginsAreInstalledOnce() throws Exception {
        setup();

        for (String name : List.of("loopback", "portmap", "bandwidth")) {
            assertThat(plugins.resolve(name)).isExecutable().hasSameBinaryContentAs(bundled.resolve(name));
            assertThat(Files.readSymbolicLink(plugins.resolve(name))).isRelative();
        }
        assertThat(err.size()).isZero();
        out.reset();
        setup();
        assertThat(out.size() + err.size()).isZero();
    }

    @Test
    void theHostsPluginsAreNeitherReplacedNorRemoved() throws Exception {
        Files.copy(bundled.resolve("loopback"), plugins.resolve("loopback"));
        Path outside = Path.of("/snap/microk8s/current/opt/cni/bin/portmap");
        Files.createSymbolicLink(plugins.resolve("portmap"), outside);
        bundle("second");

        setup();
        remove();

        assertThat(err.size()).isZero();
        assertThat(names("*")).containsExactly("loopback", "portmap");
        assertThat(plugins.resolve("loopback")).content().contains("first");
        assertThat(Files.readSymbolicLink(plugins.resolve("portmap"))).isEqualTo(outside);
    }

    @Test
    void anUpgradeReplacesOurPluginsAndLeavesNoOldVersion() throws Exception {
        setup();
        Files.writeString(plugins.resolve("fastdp-plugin-0.0.1"), "an earlier release");
        List<String> before = names("*");
        bundle("second");

        setup();

        assertThat(plugins.resolve("portmap")).content().contains("second");
        assertThat(names("*")).hasSize(before.size() - 1).doesNotContain("fastdp-plugin-0.0.1");
    }

    @Test
    void pluginsThatSomebodyReplacedAreTheirs() throws Exception {
        setup();
        Files.writeString(plugins.resolve("portmap"), "copied through the link");
        Files.delete(plugins.resolve("loopback"));
        Files.writeString(plugins.resolve("loopback"), "from a package");

        setup();
        remove();

        assertThat(plugins.resolve("portmap")).hasContent("copied through the link");
        assertThat(plugins.resolve("loopback")).hasContent("from a package");
        assertThat(names("*")).hasSize(3);
    }

    @Test
    void aDeletedCopyIsInstalledAgain() throws Exception {
        setup();
        Files.delete(plugins.resolve("portmap").toRealPath());

        setup();

        assertThat(plugins.resolve("portmap")).hasSameBinaryContentAs(bundled.resolve("portmap"));
    }

    @Test
    void removalLeavesTheDirectoriesAsTheyWere() throws Exception {
        setup();
        new CniInstaller().prepareForWeaveNet(configs);

        remove();

        assertThat(plugins).isEmptyDirectory();
        assertThat(configs).isEmptyDirectory();
    }

    @Test
    void removalKeepsWhatTheNextNetworkNeeds() throws Exception {
        setup();
        Path next = Files.writeString(configs.resolve("05-next.conflist"), "{\"plugins\":[{\"type\":\"portmap\"}]}");

        remove();

        assertThat(names("[!f]*")).containsExactly("loopback", "portmap");
        assertThat(plugins.resolve("portmap")).isExecutable();
        assertThat(out.toString(UTF_8)).contains("kept " + plugins.resolve("portmap") + " for the network of " + next);
    }

    @Test
    void removalKeepsAllForAConfigurationThatCannotBeRead() throws Exception {
        setup();
        Files.createSymbolicLink(configs.resolve("05-next.conf"), folder.resolve("outside"));

        remove();

        assertThat(names("[!f]*")).containsExactly("bandwidth", "loopback", "portmap");
    }

    @Test
    void aNewConfigurationEndsWithBandwidth() throws Exception {
        setup();

        Map<?, ?> json = (Map<?, ?>) Json.readAll(Files.readString(config)).get(0);
        List<?> chain = (List<?>) json.get("plugins");
        assertThat(chain).hasSize(3);
        assertThat(chain.get(2)).isEqualTo(Map.of("type", "bandwidth", "capabilities", Map.of("bandwidth", true)));
    }

    @Test
    void anExistingConfigurationDoesNotGainBandwidth() throws Exception {
        Files.delete(bundled.resolve("bandwidth"));
        setup();
        String existing = Files.readString(config);
        bundle("second");

        setup();

        assertThat(config).hasContent(existing).content().doesNotContain("bandwidth");
    }

    @Test
    void aBandwidthPluginThatDoesNotRunIsNotNamed() throws Exception {
        Path plugin = plugins.resolve("bandwidth");

        script(plugin, "echo 'GLIBC_2.34 not found' >&2; exit 1");
        assertLeftOut("exits with status 1: GLIBC_2.34 not found");
        script(plugin, "echo '{\"supportedVersions\":[\"1.0.0\"]}'");
        assertLeftOut("does not support CNI version 0.3.0");
        Files.setPosixFilePermissions(plugin, PosixFilePermissions.fromString("rw-r--r--"));
        assertLeftOut("Permission denied");
        Files.delete(plugin);
        Files.createSymbolicLink(plugin, folder.resolve("outside"));
        assertLeftOut("is a link that cannot be followed from here");
    }

    @Test
    void bandwidthIsNamedOnlyIfTheKernelHasItsModules() throws Exception {
        kernel = () -> Optional.of("ifb");

        assertLeftOut("this kernel has no module ifb");
    }

    @Test
    void bandwidthIsNamedWithAWarningIfTheKernelCannotBeAsked() throws Exception {
        kernel = () -> {
            throw new IOException("Operation not permitted");
        };

        setup();

        assertThat(config).content().contains("bandwidth");
        assertThat(err.toString(UTF_8)).contains("cannot test whether", "Operation not permitted");
    }

    @Test
    void bandwidthIsLeftOutWhileWeaveNetRuns() throws Exception {
        setup();
        String edited = Files.readString(config).replace("\"snat\": true", "\"snat\": false");
        Files.writeString(config, edited);

        new CniInstaller().prepareForWeaveNet(configs);
        new CniInstaller().prepareForWeaveNet(configs);

        assertThat(config).content().contains("\"snat\": false").doesNotContain("bandwidth");
        assertThat(CniInstaller.fault(configs)).isEmpty();
        setup();
        assertThat(config).hasContent(edited);
        assertThat(CniFiles.matching(configs, "*")).containsExactly(config);
    }

    @Test
    void anEntryThatAnOperatorAddedIsLeftOutForWeaveNetToo() throws Exception {
        String before = "{\"plugins\":[{\"type\":\"weave-net\"}";
        String after = ",{\"capabilities\":{\"portMappings\":true},\"type\":\"portmap\"}]}";
        Files.writeString(
                config, before + ", {\"capabilities\":{\"bandwidth\":true},\n\"type\" : \"bandwidth\"}" + after);

        new CniInstaller().prepareForWeaveNet(configs);

        assertThat(config).hasContent(before + after);
    }

    @Test
    void aConfigurationThatWasEditedUnderWeaveNetStays() throws Exception {
        setup();
        new CniInstaller().prepareForWeaveNet(configs);
        Files.writeString(config, "{}");

        setup();

        assertThat(config).hasContent("{}");
    }

    private void assertLeftOut(String reason) throws Exception {
        err.reset();
        setup();
        assertThat(config).content().doesNotContain("bandwidth");
        assertThat(err.toString(UTF_8)).contains("bandwidth annotations of pods will have no effect", reason);
        Files.delete(config);
    }

    private void bundle(String version) throws IOException {
        for (String name : List.of("loopback", "portmap", "bandwidth")) {
            script(bundled.resolve(name), "# " + name + " " + version + "\n" + ANSWERS);
        }
    }

    private static void script(Path file, String commands) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Map<String, String> environment() {
        return Map.of(
                "HOST_ROOT", folder.resolve("host").toString(),
                "DB_PREFIX", folder.resolve("db/weave-net").toString());
    }

    private void setup() throws UsageException, IOException {
        Path program = folder.resolve("fastdp-cni");
        assertThat(new SetupCniCommand(program, bundled, kernel, environment(), console).run(List.of()))
                .isZero();
    }

    private void remove() throws UsageException, IOException {
        new KubeRemoveCommand(environment(), console, (bridge, datapath) -> List.of(), folder.resolve("run"), () -> {})
                .run(List.of());
    }

    private List<String> names(String pattern) throws IOException {
        return CniFiles.matching(plugins, pattern).stream()
                .map(file -> file.getFileName().toString())
                .toList();
    }
}
