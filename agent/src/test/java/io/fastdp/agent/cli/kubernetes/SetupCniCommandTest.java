package io.fastdp.agent.cli.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.config.ProgramVersion;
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
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetupCniCommandTest {
    private static final String PLUGIN = "fastdp-plugin-" + ProgramVersion.text();

    private final Map<String, String> environment = new TreeMap<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    private Path folder;

    private Path program = Path.of("");
    private Path host = Path.of("");

    @BeforeEach
    void aProgramAndAHost() throws IOException {
        program = Files.writeString(folder.resolve("fastdp-cni"), "program");
        host = Files.createDirectory(folder.resolve("host"));
        environment.put("HOST_ROOT", host.toString());
    }

    @Test
    void pluginAndConfigurationAreInstalledOnce() throws Exception {
        Files.writeString(Files.createDirectories(host.resolve("etc")).resolve("os-release"), "ID=alpine\n");

        int status = setup();

        Path plugins = host.resolve("opt/cni/bin");
        Path config = host.resolve("etc/cni/net.d/10-weave.conflist");
        assertThat(status).isZero();
        assertThat(out.toString(UTF_8).lines())
                .containsExactly(
                        "installed " + plugins.resolve(PLUGIN),
                        "linked " + plugins.resolve("weave-net") + " to " + PLUGIN,
                        "linked " + plugins.resolve("weave-ipam") + " to " + PLUGIN,
                        "installed " + config);
        assertThat(err.toString(UTF_8)).contains("there is no portmap in " + plugins, "apk add cni-plugins");
        assertThat(names(plugins)).containsExactly(PLUGIN, "weave-ipam", "weave-net");
        assertThat(plugins.resolve("weave-net")).hasContent("program");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(plugins.resolve(PLUGIN))))
                .isEqualTo("rwxr-xr-x");
        assertThat(config)
                .content()
                .contains("\"cniVersion\": \"0.3.0\"", "\"type\": \"weave-net\"", "\"hairpinMode\": true");

        Files.writeString(plugins.resolve("portmap"), "");
        out.reset();
        err.reset();
        assertThat(setup()).isZero();
        assertThat(out.size() + err.size()).isZero();
    }

    @Test
    void editedConfigurationIsKept() throws Exception {
        setup();
        Path config = host.resolve("etc/cni/net.d/10-weave.conflist");
        String changed = Files.readString(config).replace("snat", "marksnat");
        Files.writeString(config, changed);
        setup();
        assertThat(config).hasContent(changed);
    }

    @Test
    void chosenVersionSurvivesAnUpgradeAndAReturnToWeaveNet() throws Exception {
        Path config = host.resolve("etc/cni/net.d/10-weave.conflist");
        setup();
        String original = Files.readString(config);
        setup("--cni-version", "0.4.0");
        setup("--cni-version=1.0");
        String chosen = Files.readString(config);
        assertThat(chosen).contains("\"cniVersion\": \"1.0.0\"").containsOnlyOnce("disableCheck");

        setup();
        assertThat(config).hasContent(chosen);
        new CniInstaller().prepareForWeaveNet(config.getParent());
        assertThat(config).hasContent(original);
        setup();
        assertThat(config).hasContent(chosen);
    }

    @Test
    void nomadGetsAVersionThatCanCheckUnlessAnotherWasChosen() throws Exception {
        Path config = host.resolve("opt/cni/config/10-weave.conflist");

        setup("--conf-dir", "/opt/cni/config/");
        assertThat(config).content().contains("\"cniVersion\": \"1.0.0\"");

        setup("--conf-dir", "/opt/cni/config", "--cni-version", "0.4.0");
        setup("--conf-dir", "/opt/cni/config");
        assertThat(config).content().contains("\"cniVersion\": \"0.4.0\"");
    }

    @Test
    void unknownVersionChangesNothing() {
        assertThatThrownBy(() -> setup("--cni-version", "2"))
                .hasMessageEndingWith("choose one of 0.3.0, 0.3.1, 0.4.0, 1.0.0, 1.1.0");
        assertThat(host).isEmptyDirectory();
    }

    /** A node with a configuration is given pods. */
    @Test
    void aConfigurationThatRuntimesCannotReadIsNamed() throws Exception {
        Path config = host.resolve("etc/cni/net.d/10-weave.conflist");
        setup();
        String ours = Files.readString(config);
        for (String broken : List.of("{", "\ufeff" + ours, ours.replace('"', '\u201d'), "")) {
            Files.writeString(config, broken);
            err.reset();
            assertThat(setup()).isZero();
            assertThat(err.toString(UTF_8)).contains(config + " ", " JSON", "; remove it and run this command again");
        }
        Files.writeString(config, ours, UTF_16LE);
        err.reset();
        setup();
        assertThat(err.toString(UTF_8)).contains(config + " is not valid JSON");
    }

    @Test
    void theAgentPutsTheConfigurationInForceWhenItCanServePods() throws Exception {
        environment.put("CNI_CONF", "agent");
        Path configs = host.resolve("etc/cni/net.d");

        assertThat(setup()).isZero();
        assertThat(configs.resolve("10-weave.conflist")).doesNotExist();
        CniInstaller.activate(configs);

        assertThat(names(configs)).containsExactly("10-weave.conflist");
        assertThat(setup()).isZero();
        CniInstaller.activate(configs);
        assertThat(names(configs)).containsExactly("10-weave.conflist");
        CniInstaller.activate(host.resolve("nowhere"));
    }

    @Test
    void debiansPortmapIsNotToBeInstalledButLinked() throws Exception {
        Files.createDirectories(host.resolve("usr/lib/cni"));
        Files.writeString(host.resolve("usr/lib/cni/portmap"), "");

        assertThat(setup()).isZero();

        assertThat(err.toString(UTF_8))
                .contains("'ln -s /usr/lib/cni/portmap " + host.resolve("opt/cni/bin") + "/'")
                .doesNotContain("install");
    }

    @Test
    void theOriginalsFilesAreTakenOver() throws Exception {
        Path plugins = Files.createDirectories(host.resolve("opt/cni/bin"));
        Files.writeString(plugins.resolve("weave-plugin-2.8.1"), "original");
        Files.createSymbolicLink(plugins.resolve("weave-net"), Path.of("weave-plugin-2.8.1"));
        Files.writeString(plugins.resolve("weave-ipam"), "a plain copy");
        Files.writeString(plugins.resolve("weave-net.tmp"), "left by one that was killed");
        Files.writeString(plugins.resolve(PLUGIN), "another build");
        Path configs = Files.createDirectories(host.resolve("etc/cni/net.d"));
        Files.writeString(configs.resolve("10-weave.conf"), "{}");
        Files.writeString(configs.resolve("10-weave.conflist"), "mine");

        assertThat(setup()).isZero();

        assertThat(names(plugins)).containsExactly(PLUGIN, "weave-ipam", "weave-net", "weave-plugin-2.8.1");
        assertThat(plugins.resolve("weave-net")).isSymbolicLink().hasContent("program");
        assertThat(plugins.resolve("weave-ipam")).isSymbolicLink().hasContent("program");
        assertThat(plugins.resolve("weave-plugin-2.8.1")).hasContent("original");
        assertThat(names(configs)).containsExactly("10-weave.conflist");
        assertThat(configs.resolve("10-weave.conflist")).hasContent("mine");
    }

    @Test
    void directoriesCanBeNamed() throws Exception {
        environment.put("HAIRPIN_MODE", "false");
        setup("--host-root", folder.resolve("a").toString(), "--plugin-dir", "/p", "--conf-dir=/c");
        environment.put("WEAVE_CNI_PLUGIN_DIR", folder.resolve("v").toString());
        setup();

        assertThat(folder.resolve("a/p/weave-net")).exists();
        assertThat(folder.resolve("a/c/10-weave.conflist")).content().contains("\"hairpinMode\": false");
        assertThat(folder.resolve("v/weave-net")).exists();
        assertThat(names(host)).containsExactly("etc");
    }

    @Test
    void theDirectoryOfGooglesNodesServesWhereTheUsualOneCannotBeWritten() throws Exception {
        Files.writeString(host.resolve("opt"), "a file, so that even root cannot make a directory in it");
        assertThatThrownBy(this::setup)
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("cannot install the CNI plugin in " + host + "/opt/cni/bin (choose another with"
                        + " --plugin-dir): ");
        Files.createDirectories(host.resolve("home/kubernetes/bin"));

        assertThat(setup()).isZero();

        assertThat(host.resolve("home/kubernetes/bin/weave-net")).exists();
    }

    @Test
    void whatIsInTheWayIsNamed() throws Exception {
        Path inTheWay = Files.createDirectories(host.resolve("opt/cni/bin/weave-net"));

        assertThatThrownBy(this::setup).hasMessageContaining(inTheWay + ": a directory is in the way");
        assertThat(inTheWay).isDirectory();
    }

    @Test
    void whatCannotBeMeantIsRefused() throws Exception {
        assertThatThrownBy(() -> setup("word")).isInstanceOf(UsageException.class);
        environment.put("HAIRPIN_MODE", "maybe");
        assertThat(setup()).isEqualTo(1);
        environment.remove("HAIRPIN_MODE");
        Files.delete(program);
        assertThat(setup()).isEqualTo(1);

        assertThat(err.toString(UTF_8).lines())
                .containsExactly(
                        "fastdp: HAIRPIN_MODE is \"maybe\": neither true nor false",
                        "fastdp: there is no CNI plugin at " + program + ": build it with scripts/build");
        assertThat(names(host)).isEmpty();
    }

    private int setup(String... arguments) throws UsageException, IOException {
        Console console = new Console(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        return new SetupCniCommand(program, environment, console).run(List.of(arguments));
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
