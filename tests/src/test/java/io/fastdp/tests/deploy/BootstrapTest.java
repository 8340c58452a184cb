package io.fastdp.tests.deploy;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bootstrap-node} from an unpacked archive, on a simulated root file system. The tests of the package {@code io.fastdp.agent.cli.install} cover the single checks. */
@Tag("slow")
class BootstrapTest {

    @TempDir
    Path directory;

    private final Map<String, String> environment = new TreeMap<>();
    private Path root = Path.of("/");
    private Path archive = Path.of("/");

    /** What a run printed, and its exit status. */
    private record Run(int status, List<String> lines) {}

    @BeforeEach
    void aHostWithNothingInTheWay() throws IOException {
        root = Files.createDirectory(directory.resolve("host"));
        file("etc/machine-id", "4f1d2c9be7\n");
        file("sys/module/openvswitch/refcnt", "0\n");
        file("sys/module/vxlan/refcnt", "0\n");
        file("proc/sys/kernel/osrelease", "6.1.0\n");
        archive = Files.createDirectory(directory.resolve("archive"));
        Files.createDirectory(archive.resolve("bin"));
        Files.copy(Path.of("..", "scripts", "bootstrap-node"), archive.resolve("bootstrap-node"));
        program(
                archive.resolve("bin/fastdp"),
                "exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' %s \"$@\""
                        .formatted(
                                System.getProperty("java.home"),
                                System.getProperty("java.class.path"),
                                Main.class.getName()));
        Files.createDirectories(archive.resolve("lib/host"));
        for (String unit : List.of("host/fastdp.service", "host/fastdp-docker.service")) {
            Files.copy(Manifest.DEPLOY.resolve(unit), archive.resolve("lib").resolve(unit));
        }
    }

    @Test
    void theManualOfAnArchiveIsLinkedAndRemoved() throws Exception {
        Files.writeString(Files.createDirectory(archive.resolve("doc")).resolve("README.md"), "manual");
        List<String> before = files();

        assertThat(bootstrap().lines()).contains("linked the manual to /usr/share/doc/fastdp");
        assertThat(Files.readSymbolicLink(root.resolve("usr/share/doc/fastdp"))).hasToString("/opt/fastdp/doc");
        assertThat(root.resolve("opt/fastdp/doc/README.md")).hasContent("manual");
        assertThat(bootstrap().lines()).containsExactly("nothing to do");

        assertThat(bootstrap("--uninstall").lines()).contains("removed /usr/share/doc/fastdp");
        assertThat(files()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "62, 183, 'is for amd64, but this host is arm64: use the archive for arm64'",
        "183, 62, 'is for arm64, but this host is amd64: use the archive for amd64'",
        "183, 40, this host runs a 32-bit system"
    })
    void anArchiveForAnotherProcessorIsRefused(int ofArchive, int ofHost, String message) throws Exception {
        Files.write(archive.resolve("bin/fastdp-cni"), elfHeader(ofArchive));
        Path shell = Files.write(Files.createDirectories(root.resolve("bin")).resolve("sh"), elfHeader(ofHost));
        List<String> before = files();

        Run refused = bootstrap();

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.lines()).singleElement().asString().contains(message);
        assertThat(files()).isEqualTo(before);

        Files.write(shell, elfHeader(ofArchive));
        assertThat(bootstrap("--dry-run").status()).isZero();
    }

    /** Returns the start of an ELF file, up to its {@code e_machine}. */
    private static byte[] elfHeader(int machine) {
        byte[] header = new byte[20];
        header[18] = (byte) machine;
        return header;
    }

    @Test
    void newNetworkGetsAPasswordOnceAndKeepsItsConfiguration() throws Exception {
        List<String> before = files();
        assertThat(bootstrap("--new", "192.0.2.1").status()).isEqualTo(2);
        assertThat(bootstrap("--new", "--configuration", "trusted-lan").lines())
                .singleElement()
                .asString()
                .contains("--trusted-subnets");
        assertThat(bootstrap("--join", "/dev/null").lines())
                .singleElement()
                .asString()
                .contains("is empty");
        assertThat(files()).isEqualTo(before);

        assertThat(bootstrap().status()).isZero();

        assertThat(root.resolve("etc/fastdp/password")).content().matches("\\w{32}\n");
        assertThat(config())
                .contains("--esp-offload --ebpf --isolate-subnets", "WEAVE_PASSWORD_FILE=/etc/fastdp/password");
        assertThat(bootstrap("--new").lines()).containsExactly("nothing to do");
        assertThat(bootstrap("--new", "--configuration", "nat").lines())
                .singleElement()
                .asString()
                .contains("already belongs");
    }

    @Test
    void firstInstallationWithPeersNeedsADecisionAboutThePassword() throws Exception {
        List<String> before = files();

        Run refused = bootstrap("--force", "192.0.2.1");

        assertThat(refused.status()).isOne();
        assertThat(refused.lines()).singleElement().asString().contains("--password-file FILE, or --no-password");
        assertThat(bootstrap("--no-password", "--join", "-").status()).isEqualTo(2);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void shortPasswordStartsNoNetworkButStaysOnAnInstalledHost() throws Exception {
        String secret = Files.writeString(directory.resolve("secret"), "fifteen letters\n")
                .toString();
        List<String> before = files();

        for (Run refused : List.of(
                bootstrap("--force", "--password-file", secret),
                bootstrap("--new", "--flags", "--password=short"),
                bootstrap("--password-file", secret, "192.0.2.1"))) {
            assertThat(refused.status()).isOne();
            assertThat(refused.lines()).anyMatch(line -> line.contains("too short for a new network"));
        }
        assertThat(files()).isEqualTo(before);

        assertThat(bootstrap("--force", "--password-file", secret, "192.0.2.1").status())
                .isZero();
        assertThat(bootstrap("--password-file", secret, "192.0.2.1").lines()).containsExactly("nothing to do");
        assertThat(bootstrap("--no-password").lines())
                .singleElement()
                .asString()
                .contains("does not remove");
    }

    @Test
    void hostOfAReleaseKeepsItsSettingsAndIsAskedForNothing() throws Exception {
        String released = "FASTDP_FLAGS=\"--ipalloc-range=10.32.0.0/12\"\nFASTDP_PEERS=\"\"\n";
        file("etc/fastdp/fastdp.env", released);

        assertThat(bootstrap().status()).isZero();
        assertThat(config()).isEqualTo(released);
        assertThat(bootstrap("192.0.2.1").lines()).containsExactly("written /etc/fastdp/fastdp.env");
        assertThat(root.resolve("etc/fastdp/password")).doesNotExist();
    }

    @Test
    void newNetworkDoesNotReplaceAPasswordThatIsInPlace() throws Exception {
        file("etc/fastdp/password", "prepared by the operator\n");

        assertThat(bootstrap().lines()).singleElement().asString().contains("--password-file /etc/fastdp/password");
        assertThat(root.resolve("etc/fastdp/password")).hasContent("prepared by the operator");
    }

    @Test
    void installsOnceAndRemovesAllOfIt() throws Exception {
        List<String> before = files();

        assertThat(bootstrap("--dry-run", "--no-password").lines())
                .containsExactly(
                        "would have installed /opt/fastdp",
                        "would have written /etc/fastdp/fastdp.env",
                        "would have installed the service fastdp",
                        "would have linked /usr/local/bin/fastdp",
                        "would have linked /usr/local/bin/weave");
        assertThat(files()).isEqualTo(before);
        Run first = bootstrap("--no-password", "--range", "10.40.0.0/16", "192.0.2.1", "192.0.2.2");
        assertThat(first.lines().get(0)).endsWith("gets the settings of a new network");
        assertThat(first.lines().stream().skip(2))
                .containsExactly(
                        "installed /opt/fastdp",
                        "written /etc/fastdp/fastdp.env",
                        "installed the service fastdp",
                        "linked /usr/local/bin/fastdp",
                        "linked /usr/local/bin/weave");
        assertThat(config())
                .contains(
                        "\"--ipalloc-range=10.40.0.0/16 --ebpf --isolate-subnets\"",
                        "FASTDP_PEERS=\"192.0.2.1 192.0.2.2\"")
                .doesNotContain("PASSWORD", "OFFLOAD");

        assertThat(bootstrap().lines()).containsExactly("nothing to do");
        assertThat(bootstrap("--flags", "--log-level=debug").lines()).containsExactly("written /etc/fastdp/fastdp.env");
        assertThat(config())
                .contains(
                        "\"--ipalloc-range=10.40.0.0/16 --ebpf --isolate-subnets --log-level=debug\"",
                        "192.0.2.1 192.0.2.2");
        assertThat(bootstrap("--uninstall").lines())
                .containsExactly(
                        "removed the service fastdp",
                        "removed /usr/local/bin/weave",
                        "removed /usr/local/bin/fastdp",
                        "removed /etc/fastdp",
                        "removed /opt/fastdp");
        assertThat(files()).isEqualTo(before);
        assertThat(bootstrap("--uninstall").lines()).containsExactly("nothing to do");
    }

    @Test
    void aPasswordIsForRootOnlyAndStays() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "not \"for\" $everybody\\\nsecond line\n");
        Path kept = root.resolve("etc/fastdp/password");

        bootstrap("--password-file", secret.toString());

        assertThat(config())
                .contains("\nWEAVE_PASSWORD_FILE=/etc/fastdp/password\n")
                .doesNotContain("everybody");
        assertThat(kept).hasContent("not \"for\" $everybody\\");
        assertThat(Files.getPosixFilePermissions(kept))
                .extracting(Enum::name)
                .containsExactlyInAnyOrder("OWNER_READ", "OWNER_WRITE");
        assertThat(bootstrap("192.0.2.7").lines()).containsExactly("written /etc/fastdp/fastdp.env");
        assertThat(config()).contains("WEAVE_PASSWORD_FILE=/etc/fastdp/password");
        assertThat(bootstrap("--password-file", secret.toString()).lines()).containsExactly("nothing to do");
        Files.writeString(secret, "another\n");
        assertThat(bootstrap("--password-file", secret.toString()).lines())
                .containsExactly("written /etc/fastdp/password");
    }

    @Test
    void neitherAStaleNextPasswordNorAnEmptiedFileOpensTheNetwork() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "the first password");
        bootstrap("--password-file", secret.toString());
        file("etc/fastdp/password.next", "second");
        Files.writeString(secret, "third");

        assertThat(bootstrap("--password-file", secret.toString()).lines())
                .singleElement()
                .asString()
                .contains("password.next: delete that file");
        file("etc/fastdp/fastdp.env", "");
        assertThat(bootstrap("192.0.2.7").lines()).singleElement().asString().contains("sets no variable");
    }

    @Test
    void variablesThatSomebodyAddedStay() throws Exception {
        bootstrap("--no-password");
        String added = "WEAVE_PASSWORD=\"with \\\" in it\"\nWEAVE_MTU=1400\n";
        file("etc/fastdp/fastdp.env", config() + added);

        bootstrap("192.0.2.7");

        assertThat(config()).contains("192.0.2.7").endsWith(added);
    }

    @Test
    void whatTheConfigurationCouldNotGiveBackIsRefused() throws Exception {
        Path empty = Files.writeString(directory.resolve("empty"), "\n");

        assertThat(bootstrap("--password-file", empty.toString()).lines())
                .containsExactly("bootstrap-node: there is no password in the first line of " + empty);
        assertThat(bootstrap("--password-file", "/nosuch").lines())
                .containsExactly("bootstrap-node: --password-file: there is no file /nosuch");
        assertThat(bootstrap("--flags", "--nickname=$HOME").lines())
                .containsExactly(
                        "bootstrap-node: range, flags and peers must not contain a backslash, `, $ or a line break");
        assertThat(root.resolve("opt")).doesNotExist();
    }

    @Test
    void anErrorInTheEnvironmentFileIsNamedEvenWithForce() throws Exception {
        bootstrap("--no-password");
        file("etc/fastdp/fastdp.env", config() + "export WEAVE_MTU=1400\n");

        Run run = bootstrap("--force", "192.0.2.7");

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lines())
                .singleElement()
                .asString()
                .startsWith("bootstrap-node: /etc/fastdp/fastdp.env, line 5: systemd ignores this line");
        assertThat(config()).doesNotContain("192.0.2.7");
    }

    @Test
    void flagsThatTheAgentWouldRefuseAreNotInstalledEvenWithForce() throws Exception {
        Run run = bootstrap("--force", "--flags", "--mtu=5");

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lines())
                .containsExactly(
                        "bootstrap-node: the agent would not start: --mtu must be in range [576,65535], not 5");
        assertThat(root.resolve("opt")).doesNotExist();
    }

    @Test
    void flagsKeepTheirQuotesAndLettersInAnyLocale() throws Exception {
        environment.put("LC_ALL", "C");

        run(List.of(
                "sh",
                "-c",
                "exec \"$0\" --root \"$1\" --flags \"--nickname='b$(printf '\\303\\274')ro 4'\"",
                archive.resolve("bootstrap-node").toString(),
                root.toString()));

        assertThat(config()).contains(" --nickname='b\u00fcro 4'\"");
    }

    @Test
    void aConfigurationSavedByWindowsIsReadOrRefused() throws Exception {
        bootstrap("--flags", "--mtu=1400");
        String saved = "\ufeff" + config().replace("\n", "\r\n");
        file("etc/fastdp/fastdp.env", saved);

        assertThat(bootstrap("192.0.2.7").lines()).containsExactly("written /etc/fastdp/fastdp.env");
        assertThat(config()).contains("--mtu=1400\"", "192.0.2.7").doesNotContain("\ufeff");

        Files.writeString(root.resolve("etc/fastdp/fastdp.env"), saved, UTF_16LE);
        assertThat(bootstrap().lines())
                .containsExactly("bootstrap-node: /etc/fastdp/fastdp.env is UTF-16 text: save it as UTF-8");
    }

    @Test
    void aProblemIsPrintedWithItsFixAndOnlyForceInstalls() throws Exception {
        file("etc/machine-id", "");
        String[] problem = {
            "problem: /etc/machine-id is empty, so this node has no unique peer name",
            "    fix: systemd-machine-id-setup"
        };

        Run refused = bootstrap();
        Run dry = bootstrap("--dry-run");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.lines())
                .startsWith(problem)
                .hasSize(3)
                .last()
                .asString()
                .contains("--force");
        assertThat(dry.status()).isEqualTo(1);
        assertThat(dry.lines()).startsWith(problem).contains("would have installed /opt/fastdp");
        assertThat(root.resolve("opt")).doesNotExist();

        Run forced = bootstrap("--force");

        assertThat(forced.status()).isZero();
        assertThat(forced.lines()).startsWith(problem).contains("installed /opt/fastdp");
    }

    @Test
    void aNoteIsPrintedWithItsFixAndDoesNotFail() throws Exception {
        file("etc/cni/net.d/05-other.conflist", "{}\n");

        Run run = bootstrap("--cni", "--dry-run");

        assertThat(run.status()).isZero();
        assertThat(run.lines().get(0)).startsWith("note: ").endsWith("05-other.conflist");
        assertThat(run.lines().get(1)).startsWith("    fix: mv ");
    }

    @Test
    void withoutJavaOnlyForceInstallsAndUninstallStillWorks() throws Exception {
        Path secret = Files.writeString(directory.resolve("secret"), "secret\n");
        String[] options = {
            "--force",
            "--range",
            "10.40.0.0/16",
            "--flags",
            "--nickname=\"rack 4\"",
            "--docker",
            "--password-file",
            secret.toString(),
            "192.0.2.1"
        };
        List<String> before = files();
        bootstrap(options);
        byte[] launcher = Files.readAllBytes(archive.resolve("bin/fastdp"));
        program(archive.resolve("bin/fastdp"), "echo no Java found >&2; exit 1");

        assertThat(bootstrap("--uninstall").status()).isZero();
        Run refused = bootstrap();
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.lines()).contains("problem: no Java found");
        assertThat(bootstrap("--force").lines()).last().asString().endsWith("needs --password-file or --no-password");
        assertThat(files()).isEqualTo(before);

        assertThat(bootstrap(options).lines()).contains("installed /opt/fastdp");
        String written = config();
        assertThat(bootstrap(options).lines()).endsWith("nothing to do");
        assertThat(bootstrap("--force").lines()).endsWith("nothing to do");
        assertThat(bootstrap("--force", "192.0.2.7").lines())
                .endsWith("bootstrap-node: /etc/fastdp/fastdp.env cannot be changed without Java");
        assertThat(config()).isEqualTo(written);

        Files.write(archive.resolve("bin/fastdp"), launcher);
        bootstrap(options);
        assertThat(config()).as("what Java writes for the same options").isEqualTo(written);
    }

    /** That dist/ may be of an older release, whose program lacks the steps that this script calls. */
    @Test
    void inACloneTheScriptOfDistRuns() throws Exception {
        Path script =
                Files.createDirectories(directory.resolve("clone/scripts")).resolve("bootstrap-node");
        Files.copy(archive.resolve("bootstrap-node"), script);
        List<String> command = List.of(script.toString(), "--root", root.toString(), "192.0.2.1");
        assertThat(run(command).lines()).singleElement().asString().contains("run scripts/build first");

        program(Files.createDirectories(directory.resolve("clone/dist/bin")).resolve("fastdp"), "exit 1");
        program(directory.resolve("clone/dist/bootstrap-node"), "echo dist \"$@\"");

        assertThat(run(command).lines()).containsExactly("dist --root " + root + " 192.0.2.1");
    }

    /** On this host, whose package managers are made up: another root has none that could be asked. */
    @ParameterizedTest
    @CsvSource({
        "apt-cache, openjdk-29-jre-headless openjdk-25-jre-headless, apt-get install openjdk-25-jre-headless",
        "apt-cache, openjdk-21-jre-headless openjdk-25-jre-headless, apt-get install openjdk-25-jre-headless",
        "dnf, java-25-openjdk-headless.x86_64 java-21-openjdk-headless.x86_64, dnf install java-25-openjdk-headless",
        "zypper, java-1_8_0-openjdk-headless java-25-openjdk-headless, zypper install java-25-openjdk-headless",
        "apt-cache, openjdk-17-jre-headless, 'install a Java runtime, version 25 or later'"
    })
    void theJavaOfTheDistributionIsNamed(String manager, String packages, String fix) throws Exception {
        program(archive.resolve("bin/fastdp"), "echo no Java found >&2; exit 1");
        Path programs = Files.createDirectory(directory.resolve("programs"));
        for (String each : List.of("apt-cache", "dnf", "zypper")) {
            program(programs.resolve(each), each.equals(manager) ? "printf '%s - Java\\n' " + packages : "exit 1");
        }
        environment.put("PATH", programs + ":" + System.getenv("PATH"));

        List<String> lines = run(List.of(archive.resolve("bootstrap-node").toString(), "--dry-run"))
                .lines();

        assertThat(lines).containsSequence("problem: no Java found", "    fix: " + fix);
    }

    private static void program(Path file, String line) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + line + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** The service has neither the caller's variables nor home directories. */
    @Test
    void aJavaThatOnlyTheCallerKnowsIsWrittenDownForTheService() throws Exception {
        java("/opt/jdk");
        String kept = "\nFASTDP_JAVA_HOME=\"/opt/jdk\"\n";

        assertThat(bootstrap().lines()).contains("written /etc/fastdp/fastdp.env");
        assertThat(config()).contains(kept);
        assertThat(bootstrap().lines()).containsExactly("nothing to do");
        environment.clear();
        assertThat(bootstrap().lines()).containsExactly("nothing to do");
        bootstrap("192.0.2.7");
        assertThat(config()).contains("192.0.2.7").containsOnlyOnce(kept);
        java("/opt/other");
        bootstrap();
        assertThat(config()).contains("\nFASTDP_JAVA_HOME=\"/opt/other\"\n").doesNotContain(kept);
    }

    private void java(String home) throws IOException {
        file(home.substring(1) + "/bin/java", "");
        assertThat(root.resolve(home.substring(1) + "/bin/java").toFile().setExecutable(true))
                .isTrue();
        environment.put("JAVA_HOME", home);
    }

    private Run bootstrap(String... options) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(archive.resolve("bootstrap-node").toString(), "--root", root.toString()));
        command.addAll(Arrays.asList(options));
        return run(command);
    }

    private Run run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeAll(List.of("JAVA_HOME", "FASTDP_JAVA_HOME"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Run(process.waitFor(), printed.lines().toList());
    }

    private String config() throws IOException {
        return Files.readString(root.resolve("etc/fastdp/fastdp.env"));
    }

    private void file(String name, String content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(path -> !Files.isDirectory(path))
                    .map(Path::toString)
                    .sorted()
                    .toList();
        }
    }
}
