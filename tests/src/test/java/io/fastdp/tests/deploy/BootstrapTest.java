package io.fastdp.tests.deploy;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bootstrap-node} from an unpacked archive, on a root file system that is made up: another host. */
class BootstrapTest {

    private static final String NO_SOCKETS = "  sl  local_address rem_address   st\n";
    private static final String ROUTES = """
            Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
            eth0 00000000 010011AC 0003 0 0 0 00000000 0 0 0
            eth0 000011AC 00000000 0001 0 0 0 0000FFFF 0 0 0
            weave 0000200A 00000000 0001 0 0 0 0000F0FF 0 0 0
            """;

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
        file("sys/module/vport_vxlan/refcnt", "0\n");
        file("proc/mounts", "cgroup2 /sys/fs/cgroup cgroup2 rw 0 0\n");
        file("proc/sys/net/ipv4/ip_forward", "1\n");
        file("proc/net/tcp", NO_SOCKETS);
        file("proc/net/udp", NO_SOCKETS);
        file("proc/net/route", ROUTES);
        file("sys/class/net/eth0/mtu", "1500\n");
        archive = Files.createDirectory(directory.resolve("archive"));
        Files.createDirectory(archive.resolve("bin"));
        Files.copy(Path.of("..", "scripts", "bootstrap-node"), archive.resolve("bootstrap-node"));
        program(archive.resolve("bin/fastdp"), "");
        Files.createDirectories(archive.resolve("lib/host"));
        Files.copy(Manifest.DEPLOY.resolve("host/fastdp.service"), archive.resolve("lib/host/fastdp.service"));
    }

    @Test
    void installsOnceAndRemovesAllOfIt() throws Exception {
        List<String> before = files();

        assertThat(bootstrap("--dry-run", "192.0.2.1").lines())
                .containsExactly(
                        "would have installed /opt/fastdp",
                        "would have written /etc/fastdp/fastdp.env",
                        "would have installed the service fastdp",
                        "would have linked /usr/local/bin/fastdp",
                        "would have linked /usr/local/bin/weave");
        assertThat(files()).isEqualTo(before);
        Run first = bootstrap("--range", "10.40.0.0/16", "192.0.2.1", "192.0.2.2");
        assertThat(first.lines())
                .containsExactly(
                        "installed /opt/fastdp",
                        "written /etc/fastdp/fastdp.env",
                        "installed the service fastdp",
                        "linked /usr/local/bin/fastdp",
                        "linked /usr/local/bin/weave");
        assertThat(config()).contains("\"--ipalloc-range=10.40.0.0/16\"", "FASTDP_PEERS=\"192.0.2.1 192.0.2.2\"");

        assertThat(bootstrap().lines()).containsExactly("nothing to do");
        assertThat(bootstrap("--flags", "--log-level=debug").lines()).containsExactly("written /etc/fastdp/fastdp.env");
        assertThat(config()).contains("\"--ipalloc-range=10.40.0.0/16 --log-level=debug\"", "192.0.2.1 192.0.2.2");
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
    void variablesThatSomebodyAddedStay() throws Exception {
        bootstrap();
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
                .containsExactly("bootstrap-node: there is no file /nosuch, which --password-file names");
        assertThat(bootstrap("--flags", "--nickname=$HOME").lines())
                .containsExactly(
                        "bootstrap-node: range, flags and peers must be without backslashes, ` and $, in one line");
        assertThat(root.resolve("opt")).doesNotExist();
    }

    /** What systemd passes over in silence. */
    @ParameterizedTest
    @ValueSource(strings = {"export WEAVE_MTU=1400", "WEAVE-MTU=1400", "--mtu=1400", "WEAVE_MTU: 1400"})
    void aLineThatTheServiceWouldPassOverIsNamed(String line) throws Exception {
        bootstrap();
        file("etc/fastdp/fastdp.env", config() + line + "\n");

        Run run = bootstrap("192.0.2.7");

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lines())
                .containsExactly("bootstrap-node: /etc/fastdp/fastdp.env, line 4: " + line
                        + ": is no NAME=VALUE, so the service would pass it over; mend or remove it");
        assertThat(config()).doesNotContain("192.0.2.7");
    }

    /** With both ways to write it: systemd splits the value into words, and heeds quotes in it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--nickname=\"rack 4\" --mtu=1400",
                "\"--nickname=\\\"rack 4\\\" --mtu=1400\"",
                "'--nickname=\"rack 4\" --mtu=1400'",
                "'--nickname=\"rack 4\"' \\\n  ' --mtu=1400'",
                "'--nickname=\"rack 4\"\n--mtu=1400'",
                "\t--nickname=\"rack 4\" --mtu=1400 \t"
            })
    void quotesInAValueStay(String value) throws Exception {
        bootstrap();
        file("etc/fastdp/fastdp.env", "FASTDP_PEERS=192.0.2.1\nFASTDP_FLAGS=" + value + "\n");

        bootstrap("192.0.2.7");

        assertThat(config())
                .contains("\nFASTDP_FLAGS=\"--ipalloc-range=10.32.0.0/12 --nickname=\\\"rack 4\\\" --mtu=1400\"\n")
                .contains("192.0.2.7");
        assertThat(bootstrap().lines()).containsExactly("nothing to do");
    }

    @Test
    void flagsMayHaveQuotes() throws Exception {
        program(archive.resolve("bin/fastdp"), "[ \"$1\" != launch ] || printf '<%s>' \"$@\" >" + directory + "/asked");

        bootstrap("--flags", "--nickname='rack 4'", "192.0.2.1");

        assertThat(directory.resolve("asked"))
                .hasContent("<launch><--check><--ipalloc-range=10.32.0.0/12><--nickname=rack 4><192.0.2.1>");
        assertThat(config()).contains("--nickname='rack 4'\"");
    }

    /** For systemd a comment begins with the line. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "FASTDP_PEERS=192.0.2.1 # office",
                "FASTDP_PEERS=\"192.0.2.1\" # office",
                "FASTDP_PEERS='192.0.2.1'\t#office",
                "FASTDP_PEERS= # none",
                "WEAVE_MTU=1400 # jumbo",
                "WEAVE_PASSWORD=\"secret\" # of all"
            })
    void aCommentBehindAValueIsNamed(String line) throws Exception {
        bootstrap();
        file("etc/fastdp/fastdp.env", "# Written by hand\n" + line + "\r\n");

        Run run = bootstrap("192.0.2.7");

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lines())
                .containsExactly(
                        "bootstrap-node: /etc/fastdp/fastdp.env, line 2: the service takes the comment for a part of "
                                + line.substring(0, line.indexOf('=')) + ": give it a line of its own");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "WEAVE_PASSWORD=with #this in it",
                "WEAVE_PASSWORD=#this",
                "WEAVE_PASSWORD=\"with #this in it\"",
                "FASTDP_FLAGS=--nickname=\"rack #4\"",
                "FASTDP_FLAGS=--nickname=rack#4"
            })
    void aNumberSignInAValueIsNoComment(String line) throws Exception {
        bootstrap();
        file("etc/fastdp/fastdp.env", line + "\n");

        assertThat(bootstrap("192.0.2.7").lines()).containsExactly("written /etc/fastdp/fastdp.env");
    }

    @Test
    void aQuoteThatIsNotClosedIsNamed() throws Exception {
        bootstrap();
        file("etc/fastdp/fastdp.env", "WEAVE_MTU=1400\nFASTDP_FLAGS=\"--log-level=debug\nFASTDP_PEERS=192.0.2.1\n");

        assertThat(bootstrap().lines())
                .containsExactly("bootstrap-node: /etc/fastdp/fastdp.env, line 2: a quote is not closed");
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

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "proc/net/tcp | 0: 00000000:1A7F 00000000:0000 0A | port tcp/6783 is in use",
                "proc/net/tcp | 0: 0100007F:1A80 00000000:0000 0A | port tcp/6784 is in use",
                "proc/net/udp | 0: 00000000:1A80 00000000:0000 07 | port udp/6784 is in use",
                "proc/net/route | eth1 0000220A 00000000 0001 0 0 0 00FFFFFF 0 0 0 |"
                        + " overlaps with the route to 10.34.0.0 by eth1",
                "proc/net/route | vpn 0000000A 00000000 0001 0 0 0 000000FF 0 0 0 |"
                        + " overlaps with the route to 10.0.0.0 by vpn",
                "etc/machine-id | '' | machine-id is empty",
                "proc/sys/kernel/osrelease | 4.19.0-27-amd64 | Linux 4.19.0-27-amd64 is too old: fastdp needs 5.0",
                "proc/77/comm | weaver | Weave Net runs here, process 77"
            })
    void whatIsInTheWayIsNamedWithAFixAndNothingInstalled(String name, String content, String problem)
            throws Exception {
        Path file = root.resolve(name);
        String was = name.startsWith("proc/net") ? Files.readString(file) : "";
        file(name, content.isEmpty() ? "" : was + content + "\n");

        Run run = bootstrap();

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lines()).anyMatch(line -> line.startsWith("problem: ") && line.contains(problem));
        assertThat(run.lines()).filteredOn(line -> line.startsWith("    fix: ")).hasSize(1);
        assertThat(root.resolve("opt")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "proc/net/tcp | 0: 0100007F:C350 0100007F:1A7F 01",
                "proc/net/tcp | 0: 0100007F:1A7F 0100007F:C350 06",
                "proc/sys/kernel/osrelease | 4.18.0-553.el8_10.x86_64",
                "proc/net/route | eth1 0000300A 00000000 0001 0 0 0 0000F0FF 0 0 0"
            })
    void whatIsNotInTheWayIsNotNamed(String name, String content) throws Exception {
        Path file = root.resolve(name);
        file(name, (Files.exists(file) ? Files.readString(file) : "") + content + "\n");

        assertThat(bootstrap().lines()).first().isEqualTo("installed /opt/fastdp");
    }

    @ParameterizedTest
    @CsvSource({"vxlan-6784, 0", "vethwe-x001002, 0", "vethwe-probe, 0", "vxlan-7001, 1", "flannel.1, 1"})
    void vxlanPortIsInTheWayUnlessAnAgentLeftItsDevice(String device, int status) throws Exception {
        file("proc/net/udp", NO_SOCKETS + "0: 00000000:1A80 00000000:0000 07\n");
        file("proc/net/dev", "    lo: 0 0\n" + device + ": 0 0\n");

        assertThat(bootstrap().status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "--port=7000, tcp, 6783, 7000",
        "--port 7000, udp, 6784, 7001",
        "-port=\"7000\", udp, 6783, 7000",
        "--http-addr=[::1]:7002, tcp, 6784, 7002",
        "--status-addr=:7003, tcp, 6782, 7003",
        "--status-addr= --port=7000, tcp, 6782, 7000"
    })
    void portsAreThoseOfTheFlags(String flags, String protocol, int usual, int needed) throws Exception {
        String socket = "0: 00000000:%04X 00000000:0000 " + (protocol.equals("tcp") ? "0A" : "07") + "\n";
        file("proc/net/" + protocol, NO_SOCKETS + socket.formatted(usual));
        assertThat(bootstrap("--flags", flags).status()).isZero();

        file("proc/net/" + protocol, NO_SOCKETS + socket.formatted(needed));

        assertThat(bootstrap().lines()).contains("problem: port " + protocol + "/" + needed + " is in use");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--ipalloc-range=10.64.0.0/16 --mtu=1400", "--mtu=1400 --ipalloc-range 10.64.0.0/16"})
    void rangeAmongTheFlagsIsTheRange(String flags) throws Exception {
        file("proc/net/route", ROUTES + "eth1 0000220A 00000000 0001 0 0 0 00FFFFFF 0 0 0\n");

        assertThat(bootstrap("--flags", flags).status()).isZero();

        assertThat(config()).contains("FASTDP_FLAGS=\"--ipalloc-range=10.64.0.0/16 --mtu=1400\"");
        assertThat(bootstrap().lines()).containsExactly("nothing to do");
    }

    @Test
    void blankRangeStaysBlank() throws Exception {
        assertThat(bootstrap("--flags", "--ipalloc-range=").status()).isZero();

        assertThat(config()).contains("FASTDP_FLAGS=\"--ipalloc-range=\"");
        assertThat(bootstrap().lines()).containsExactly("nothing to do");
    }

    @Test
    void routeOfABridgeWithAnotherNameIsNoOverlap() throws Exception {
        file("proc/net/route", ROUTES.replace("weave", "wide"));

        assertThat(bootstrap().status()).isEqualTo(1);
        assertThat(bootstrap("--flags", "--weave-bridge=wide").status()).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sys/class/net/eth0/mtu | 1280 | eth0 carries packets of only 1280 octets, so containers get an MTU of 1230",
                "proc/sys/net/ipv4/ip_forward | 0 | this host does not forward",
                "proc/mounts | none / ext4 rw 0 0 | no cgroups are mounted",
                "etc/cni/net.d/05-other.conflist | {} | which is 05-other.conflist"
            })
    void whatOnlyNeedsAttentionIsNamedAndDoesNotStop(String name, String content, String note) throws Exception {
        file(name, content + "\n");

        Run run = bootstrap("--cni", "--dry-run");

        assertThat(run.status()).isZero();
        assertThat(run.lines()).anyMatch(line -> line.startsWith("note: ") && line.contains(note));
        assertThat(run.lines()).filteredOn(line -> line.startsWith("    fix: ")).hasSize(1);
    }

    @Test
    void aProgramThatDoesNotRunIsAProblemInItsOwnWords() throws Exception {
        program(archive.resolve("bin/fastdp"), "echo no Java found >&2; exit 1");

        assertThat(bootstrap().lines()).contains("problem: no Java found");
        assertThat(bootstrap("--force").lines()).contains("installed /opt/fastdp");
    }

    /** On this host, whose package managers are made up: another root has none that could be asked. */
    @ParameterizedTest
    @CsvSource({
        "apt-cache, openjdk-25-jre-headless openjdk-21-jre-headless, apt-get install openjdk-21-jre-headless",
        "apt-cache, openjdk-11-jre-headless openjdk-17-jre-headless, apt-get install openjdk-17-jre-headless",
        "dnf, java-25-openjdk-headless.x86_64 java-21-openjdk-headless.x86_64, dnf install java-21-openjdk-headless",
        "zypper, java-1_8_0-openjdk-headless java-17-openjdk-headless, zypper install java-17-openjdk-headless",
        "other, openjdk-17-jre-headless, 'install a Java runtime, version 17 or later'"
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

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ID=ubuntu;ID_LIKE=debian | 6.8.0-31-generic | apt-get install linux-modules-extra-6.8.0-31-generic",
                "ID_LIKE=\"ubuntu debian\";ID=linuxmint | 6.8.0-31-generic | apt-get install linux-modules-extra-",
                "ID=debian | 6.1.0-18-amd64 | apt-get install --reinstall linux-image-6.1.0-18-amd64",
                "ID=fedora | 6.8.5-301.fc40.x86_64 | dnf install kernel-modules-core-6.8.5-301.fc40.x86_64",
                "ID=\"rocky\";ID_LIKE=\"rhel centos\" | 4.18.0-553.el8_10.x86_64 | dnf install kernel-modules-4.18.0",
                "ID=\"opensuse-leap\" | 6.4.0-150600.21-default | zypper install kernel-default",
                "ID=nixos | 6.6.30 | install the package of your distribution"
            })
    void theKernelModulesOfTheDistributionAreNamed(String osRelease, String kernel, String fix) throws Exception {
        file("etc/os-release", osRelease.replace(';', '\n') + "\n");
        file("proc/sys/kernel/osrelease", kernel + "\n");
        Files.delete(root.resolve("sys/module/openvswitch/refcnt"));
        Files.delete(root.resolve("sys/module/openvswitch"));
        Path programs = Files.createDirectory(directory.resolve("programs"));
        program(programs.resolve("modprobe"), "exit 1");
        environment.put("PATH", programs + ":" + System.getenv("PATH"));

        assertThat(bootstrap("--dry-run").lines()).anyMatch(line -> line.startsWith("    fix: " + fix));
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

    @ParameterizedTest
    @ValueSource(strings = {"/home/me/jdk", "/root/jdk", "/run/user/1000/jdk"})
    void aJavaThatTheServiceCannotSeeIsAProblem(String home) throws Exception {
        java(home);

        Run run = bootstrap();

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lines())
                .contains("problem: Java is in " + home + ", and the service sees no home directories")
                .filteredOn(line -> line.startsWith("    fix: "))
                .hasSize(1);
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
