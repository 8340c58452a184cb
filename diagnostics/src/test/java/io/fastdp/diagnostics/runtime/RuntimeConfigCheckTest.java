package io.fastdp.diagnostics.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fastdp.diagnostics.doctor.finding.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimeConfigCheckTest {
    private static final String MAIN = "etc/containerd/config.toml";
    private static final String CONFLIST = "etc/cni/net.d/10-weave.conflist";
    private static final String CRI = "version = 2\n[plugins.\"io.containerd.grpc.v1.cri\"]\n";
    private static final String RUNTIME = "version = 3\n[plugins.'io.containerd.cri.v1.runtime']\n";
    private static final String IMPORTS = "imports = ['conf.d/*.toml']\n";
    private static final String DEBIAN = "cni.bin_dir = '/usr/lib/cni'\n";

    private int processes;

    @TempDir
    private Path root;

    @BeforeEach
    void installFastdp() throws IOException {
        write(CONFLIST, "{\"type\": \"weave-net\"}");
        write("opt/cni/bin/weave-net", "");
        link("proc/self/ns/net", "net:[1]");
    }

    @Test
    void defaultsAreFine() throws IOException {
        run("containerd", "usr/bin/containerd");
        assertThat(findings()).isEmpty();

        run("crio", "usr/bin/crio");
        assertThat(findings()).isEmpty();
    }

    @Test
    void debiansPluginDirectoryIsNamedWithItsFile() throws IOException {
        run("containerd", "usr/bin/containerd");
        write(MAIN, CRI + DEBIAN);

        assertThat(findings())
                .contains(
                        "containerd looks for CNI plugins in /usr/lib/cni, but fastdp's is in /opt/cni/bin",
                        "put /opt/cni/bin into bin_dir in /" + MAIN);

        link("usr/lib/cni/weave-net", root + "/opt/cni/bin/weave-net");
        assertThat(findings()).isEmpty();
    }

    @Test
    void theFirstFileFormatIsRead() throws IOException {
        run("containerd", "usr/bin/containerd");
        write(MAIN, "[plugins.cri.cni]\nconf_dir = '/etc/other'");

        assertThat(findings()).contains("reads CNI configurations from /etc/other, but fastdp's is in /etc/cni/net.d");
    }

    @Test
    void oneOfSeveralPluginDirectoriesSuffices() throws IOException {
        run("containerd", "usr/bin/containerd");
        write(MAIN, RUNTIME + "cni = {bin_dir = '', bin_dirs = ['/a', '/opt/cni/bin/']}");
        assertThat(findings()).isEmpty();

        write(MAIN, RUNTIME + "cni.bin_dirs = ['/a', '/b']");
        assertThat(findings()).contains("plugins in /a and /b", "into bin_dirs");
    }

    @Test
    void anOldTableInANewFileHasNoEffect() throws IOException {
        run("containerd", "usr/bin/containerd");
        write(MAIN, CRI.replace("= 2", "= 3") + DEBIAN);

        assertThat(findings()).isEmpty();
    }

    @Test
    void theLastDropInWinsEvenIfImportsAreCircular() throws IOException {
        run("containerd", "usr/bin/containerd");
        write(MAIN, IMPORTS + RUNTIME + "cni.bin_dir = '/opt/cni/bin'");
        write("etc/containerd/conf.d/20.toml", "imports = ['../config.toml']\n" + CRI + DEBIAN);
        write("etc/containerd/conf.d/10.toml", RUNTIME + "cni.bin_dir = '/a'");

        assertThat(findings()).contains("in /usr/lib/cni", "/etc/containerd/conf.d/20.toml sets bin_dir");
    }

    @Test
    void aDropInReplacesAllCriSettingsOnlyInContainerd1() throws IOException {
        run("containerd", "usr/bin/containerd");
        write(MAIN, IMPORTS + CRI + DEBIAN);
        write("etc/containerd/conf.d/gpu.toml", CRI + "enable_cdi = true");
        assertThat(findings()).isEmpty();

        // The name straddles two blocks of the program.
        write("usr/bin/containerd", " ".repeat((1 << 18) - 9) + "github.com/containerd/containerd/v2/core");
        assertThat(findings()).contains("in /usr/lib/cni");
    }

    @Test
    void k3sIsRecognizedByItsProgramAndDockersContainerdIgnored() throws IOException {
        run("containerd", "usr/bin/containerd");
        write(MAIN, CRI + DEBIAN);
        Path k3s = run("containerd", "unused");
        Files.delete(k3s.resolve("exe"));
        Files.createSymbolicLink(k3s.resolve("exe"), Path.of("/var/lib/rancher/k3s/data/0a1b/bin/k3s"));
        String file = "var/lib/rancher/k3s/agent/etc/containerd/config.toml";
        write(file, RUNTIME);
        assertThat(findings()).isEmpty();

        write(file, RUNTIME + "cni.conf_dir = '/var/lib/rancher/k3s/agent/etc/cni/net.d'");
        assertThat(findings()).contains(file + " sets conf_dir");
    }

    @Test
    void theFileOnTheCommandLineIsRead() throws IOException {
        write("etc/k0s/containerd.toml", CRI + DEBIAN);
        Path process = run("containerd", "var/lib/k0s/bin/containerd");

        for (String flag : new String[] {"--config=", "--config\0", "-c\0", "-config="}) {
            Files.writeString(process.resolve("cmdline"), "containerd\0" + flag + "/etc/k0s/containerd.toml\0");
            assertThat(findings()).contains("/etc/k0s/containerd.toml sets bin_dir");
        }
    }

    @Test
    void crioPrefersDropInsToItsFileAndFlagsToBoth() throws IOException {
        Path process = run("crio", "usr/bin/crio");
        write("etc/crio/crio.conf", "[crio.network]\nplugin_dirs = ['/opt/cni/bin']\nnetwork_dir = '/etc/cni/net.d/'");
        write("etc/crio/crio.conf.d/10-net.conf", "[crio.network]\nplugin_dirs = ['/usr/libexec/cni']");
        assertThat(findings()).contains("CRI-O looks for CNI plugins in /usr/libexec/cni", "10-net.conf sets");

        Files.writeString(process.resolve("cmdline"), "crio\0--cni-plugin-dir=/a\0--cni-plugin-dir\0/opt/cni/bin\0");
        assertThat(findings()).isEmpty();
    }

    @Test
    void runtimesThatRunNoPodsOfThisNodeAreIgnored() throws IOException {
        write(MAIN, CRI + DEBIAN);
        Files.writeString(run("containerd", "rootless").resolve("status"), "\nUid:\t1000\t1000\n");
        Path namespace = run("containerd", "nested").resolve("ns/net");
        Files.delete(namespace);
        Files.createSymbolicLink(namespace, Path.of("net:[2]"));
        assertThat(findings()).isEmpty();

        run("containerd", "usr/bin/containerd");
        write(MAIN, "disabled_plugins = ['cri']\n" + CRI + DEBIAN);
        assertThat(findings()).isEmpty();
    }

    @Test
    void anUnreadableImportIsUnknown() throws IOException {
        run("containerd", "usr/bin/containerd");
        write(MAIN, "imports = ['gone.toml']\n" + CRI + DEBIAN);

        assertThatIOException().isThrownBy(this::findings).withMessageContaining("/etc/containerd/gone.toml");
    }

    @Test
    void aHostWithoutTheCniPluginHasNoFinding() throws IOException {
        run("containerd", "usr/bin/containerd");
        Files.delete(root.resolve(CONFLIST));
        write(MAIN, CRI + DEBIAN);
        assertThat(findings()).isEmpty();

        write(MAIN, "[broken");
        assertThat(findings()).isEmpty();
    }

    private String findings() throws IOException {
        return new RuntimeConfigCheck(root)
                .run(Optional.empty(), Duration.ofMinutes(1)).stream()
                        .map(Finding::toString)
                        .collect(Collectors.joining("\n"));
    }

    /** Adds a process of root, and returns its directory. */
    private Path run(String name, String program) throws IOException {
        String process = "proc/" + ++processes;
        write(program, "github.com/containerd/containerd/runtime/v2");
        write(process + "/comm", name + "\n");
        write(process + "/status", "Name:\t" + name + "\nUid:\t0\t0\t0\t0\n");
        write(process + "/cmdline", name + "\0");
        link(process + "/exe", root.resolve(program).toString());
        link(process + "/ns/net", "net:[1]");
        return root.resolve(process);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }

    private void link(String file, String target) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.createSymbolicLink(root.resolve(file), Path.of(target));
    }
}
