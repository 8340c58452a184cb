package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.host.FakeSystemd;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs, upgrades and purges the Debian package on a host. Only systemd is faked. */
@AnyConfiguration(repeatedInMain = false)
@Needs(Need.PACKAGE)
class DebianPackageIT {
    private static final Path PROGRAM = Path.of("/opt/fastdp");
    private static final Path MANUAL = Path.of("/usr/share/doc/fastdp");
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^)#: ]+)[)#]");
    private static final Path CONFIGURATION = Path.of("/etc/fastdp/fastdp.env");

    @Test
    void aHostJoinsIsUpgradedAndPurged() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            Agent peer = other.launch(List.of(node, other));
            peer.awaitReady();
            Path tools = FakeSystemd.tools(lab);
            // Otherwise each call of dpkg indexes all manual pages of the machine, which can take a minute.
            Files.deleteIfExists(Path.of("/var/lib/man-db/auto-update"));
            List<String> links = node.links();
            List<Path> traces = traces();

            assertThat(FakeSystemd.run(node, tools, "dpkg", "--install", file()))
                    .contains("bootstrap-node --new", PROGRAM + "/bootstrap-node --help", MANUAL + "/README.md");
            assertThat(node.run(PROGRAM + "/bootstrap-node", "--help").orFail().output())
                    .startsWith("usage: ");
            assertIsTheManual(MANUAL);
            // The build only warns if it cannot cut this library.
            assertThat(node.run("sh", "-c", "find /opt/fastdp/lib -name 'bcprov*' -size -1000k")
                            .output())
                    .contains("bcprov");
            assertThat(completions(node))
                    .contains("launch", "forget", "verify", "capture", "bundle", "version")
                    .doesNotContain("list");
            String flags = "--name=" + node.peerName() + " --ipalloc-init=consensus=2";
            assertThat(FakeSystemd.run(
                            node,
                            tools,
                            PROGRAM + "/bootstrap-node",
                            "--no-password",
                            "--flags",
                            flags,
                            other.address()))
                    .contains("started the service fastdp", "the agent runs")
                    .doesNotContain("installed /opt/fastdp");
            peer.awaitEstablished("fastdp", 1);
            lab.addNamespace("left");
            TestPod left = TestPod.existing(
                    lab,
                    "left",
                    FakeSystemd.run(node, tools, "fastdp", "attach", "left").strip() + "/12");
            TestPod right = other.pod("right");
            left.awaitPing(right, FakeSystemd::log);

            String agent = Files.readString(Path.of("/run/agent.pid"));
            FakeSystemd.run(node, tools, "dpkg", "--install", file());
            assertThat(Files.readString(Path.of("/run/agent.pid"))).isNotEqualTo(agent);
            left.awaitPing(right, FakeSystemd::log);

            FakeSystemd.run(node, tools, "dpkg", "--remove", "fastdp");
            assertThat(PROGRAM).doesNotExist();
            assertThat(CONFIGURATION).exists();
            assertThat(node.links()).as("so that pods talk on").contains("weave");

            FakeSystemd.run(node, tools, "dpkg", "--purge", "fastdp");
            assertThat(traces()).isEqualTo(traces);
            assertThat(node.links()).isEqualTo(links);
            Await.until(
                    "the addresses of the host that left",
                    Duration.ofSeconds(20),
                    peer::log,
                    () -> !peer.page("/status/ipam").contains(node.peerName()));
        }
    }

    @Test
    void theArchiveHasTheManual(@TempDir Path folder) throws IOException {
        Lab.shell("tar -C " + folder + " --strip-components=1 -xzf "
                + Path.of(file()).resolveSibling("*.tar.gz"));

        assertIsTheManual(folder.resolve("doc"));
    }

    /** Each relative link that works in the repository must work in the copy. */
    private static void assertIsTheManual(Path copy) throws IOException {
        Path repository = Environment.installation().getParent();
        assertThat(copy.resolve("README.md")).isNotEmptyFile();
        assertThat(copy.resolve("docs/reference/commands.md")).isNotEmptyFile();
        try (Stream<Path> files = Files.walk(copy)) {
            List<Path> pages =
                    files.filter(file -> file.toString().endsWith(".md")).toList();
            List<Path> targets = new ArrayList<>();
            for (Path page : pages) {
                RELATIVE_LINK
                        .matcher(Files.readString(page))
                        .results()
                        .forEach(link ->
                                targets.add(page.resolveSibling(link.group(1)).normalize()));
            }
            assertThat(targets)
                    .filteredOn(target -> Files.exists(repository.resolve(copy.relativize(target))))
                    .isNotEmpty()
                    .allSatisfy(target -> assertThat(target).exists());
        }
    }

    /** What bash offers after the name of the program. */
    private static List<String> completions(Node node) {
        String script =
                ". /usr/share/bash-completion/completions/fastdp; COMP_WORDS=(fastdp ''); COMP_CWORD=1; _fastdp; printf '%s\\n' \"${COMPREPLY[@]}\"";
        return node.run("bash", "-c", script).orFail().output().lines().toList();
    }

    static String file() throws IOException {
        Path packages = Environment.installation().resolveSibling("target/package");
        try (Stream<Path> files = Files.list(packages)) {
            return files.map(Path::toString)
                    .filter(name -> name.endsWith(".deb"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** All that is named after the program, or has its state. */
    private static List<Path> traces() throws IOException {
        List<Path> all = new ArrayList<>();
        for (String directory : List.of("/opt", "/etc", "/usr", "/var/lib", "/run", "/weavedb")) {
            Path start = Path.of(directory);
            if (Files.exists(start)) {
                try (Stream<Path> files = Files.find(
                        start,
                        6,
                        (file, attributes) -> file.getFileName().toString().matches("(fastdp|weave).*"))) {
                    files.sorted().forEach(all::add);
                }
            }
        }
        return all;
    }
}
