package io.fastdp.agent.cli.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fastdp.feature.cli.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The installer's checks, on a simulated root file system with simulated programs. */
class InstallPlanTest {
    private static final String ROUTES = """
            Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
            eth0 00000000 010011AC 0003 0 0 0 00000000 0 0 0
            eth0 000011AC 00000000 0001 0 0 0 0000FFFF 0 0 0
            weave 0000200A 00000000 0001 0 0 0 0000F0FF 0 0 0
            """;

    /** A live host's routes come from the kernel. Without a range, they are not read. */
    private static final String NO_RANGE = "--flags=--ipalloc-range=";

    @TempDir
    Path root;

    /** The output of each command line that succeeds. */
    private final Map<String, String> commands = new HashMap<>();

    private boolean live;

    @BeforeEach
    void createAHealthyHost() throws IOException {
        write("etc/machine-id", "4f1d2c9be7");
        write("proc/mounts", "cgroup2 /sys/fs/cgroup cgroup2 rw 0 0");
        write("proc/sys/kernel/osrelease", "6.1.0");
        write("proc/sys/net/ipv4/ip_forward", "1");
        write("proc/net/route", ROUTES);
        write("sys/class/net/eth0/mtu", "1500");
        write("sys/module/openvswitch/refcnt", "0");
        commands.put("modprobe -q -n vxlan", "");
    }

    @Test
    void aDoubtfulPasswordIsANoteOfTheInstallerAndTheDoctor() throws Exception {
        write("etc/fastdp/password", "# office");
        assertThat(notices("--password-file=" + root.resolve("etc/fastdp/password")))
                .singleElement()
                .asString()
                .contains("looks like a comment")
                .doesNotContain("office");

        write("etc/fastdp/fastdp.env", "WEAVE_PASSWORD_FILE=/etc/fastdp/password");
        assertThat(plan().hasProblems()).isFalse();
        assertThat(notices()).singleElement().asString().contains("looks like a comment");
        assertThat(InstalledSettings.warnings(root, Map.of(), line -> {}))
                .singleElement()
                .asString()
                .contains("looks like a comment");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "proc/net/tcp | 0: 00000000:1A7F 00000000:0000 0A | port tcp/6783 is in use",
                "proc/net/tcp | 0: 0100007F:1A80 00000000:0000 0A | port tcp/6784 is in use",
                "proc/net/tcp6 | 0: 00000000000000000000000000000000:1A7F 0:0000 0A | port tcp/6783 is in use",
                "proc/net/udp | 0: 00000000:1A80 00000000:0000 07 | port udp/6784 is in use",
                "proc/net/route | eth1 0000220A 00000000 0001 0 0 0 00FFFFFF 0 0 0 | the route to 10.34.0.0/24 on eth1",
                "proc/net/route | vpn 0000000A 00000000 0001 0 0 0 000000FF 0 0 0 | the route to 10.0.0.0/8 on vpn",
                "etc/machine-id | '' | machine-id is empty",
                "proc/sys/kernel/osrelease | 4.19.0-27-amd64 | Linux 4.19.0-27-amd64 is too old: fastdp needs 5.0",
                "proc/77/comm | weaver | Weave Net is running on this host as process 77"
            })
    void aProblemBlocksTheInstallation(String file, String content, String problem) throws Exception {
        write(file, (file.equals("proc/net/route") ? ROUTES : "") + content);

        assertThat(plan().hasProblems()).isTrue();
        assertThat(notices()).singleElement().asString().contains(problem);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sys/class/net/eth0/mtu | 1280 | eth0 has an MTU of only 1280, so containers get an MTU of 1230",
                "proc/sys/net/ipv4/ip_forward | 0 | IP forwarding is off",
                "proc/mounts | none / ext4 rw 0 0 | no cgroups are mounted",
                "etc/cni/net.d/05-other.conflist | {} | which is 05-other.conflist"
            })
    void aNoteDoesNotBlockTheInstallation(String file, String content, String note) throws Exception {
        write(file, content);

        assertThat(plan("--cni").hasProblems()).isFalse();
        assertThat(notices("--cni")).singleElement().asString().contains(note);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "proc/net/tcp | 0: 0100007F:C350 0100007F:1A7F 01",
                "proc/net/tcp | 0: 0100007F:1A7F 0100007F:C350 06",
                "proc/sys/kernel/osrelease | 4.18.0-553.el8_10.x86_64",
                "proc/net/route | eth1 0000300A 00000000 0001 0 0 0 0000F0FF 0 0 0",
                "proc/net/route | * 0000000A 00000000 0001 0 0 0 000000FF 0 0 0",
                "etc/cni/net.d/05-other.conflist.disabled | {}",
                "etc/cni/net.d/10-weave.conf | {}",
                "etc/cni/net.d/87-podman.conflist | {}"
            })
    void whatIsHarmlessIsNotReported(String file, String content) throws Exception {
        write(file, content);

        assertThat(notices("--cni")).isEmpty();
    }

    @Test
    void anInstallationMayBeUpgradedOnAnOldKernel() throws Exception {
        write("proc/sys/kernel/osrelease", "4.19.0");
        write("opt/fastdp/bin/fastdp", "");

        assertThat(notices()).isEmpty();
    }

    @Test
    void aNodeWithAGivenNameNeedsNoMachineId() throws Exception {
        write("etc/machine-id", "");

        assertThat(notices("--flags=--name=::1")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "vxlan-6784, false",
        "vethwe-x001002, false",
        "vethwe-probe, false",
        "vxlan-7001, true",
        "flannel.1, true"
    })
    void theVxlanPortIsInUseUnlessAnAgentLeftItsDevice(String device, boolean problem) throws Exception {
        write("proc/net/udp", "0: 00000000:1A80 00000000:0000 07");
        write("proc/net/dev", "    lo: 0 0\n" + device + ": 0 0");

        assertThat(plan().hasProblems()).isEqualTo(problem);
    }

    @ParameterizedTest
    @CsvSource({
        "FASTDP_FLAGS=--port=7000, tcp, 6783, 7000",
        "FASTDP_FLAGS=--port 7000, udp, 6784, 7001",
        "FASTDP_FLAGS=-port=\"7000\", udp, 6783, 7000",
        "FASTDP_FLAGS=--http-addr=[::1]:7002, tcp, 6784, 7002",
        "FASTDP_FLAGS=--status-addr=:7003, tcp, 6782, 7003",
        "FASTDP_FLAGS=--status-addr= --port=7000, tcp, 6782, 7000",
        "WEAVE_PORT=7000, tcp, 6783, 7000"
    })
    void theConfiguredPortsAreChecked(String setting, String protocol, int usual, int needed) throws Exception {
        String socket = "0: 00000000:%04X 00000000:0000 " + (protocol.equals("tcp") ? "0A" : "07");
        write(ServiceConfig.FILE, setting);
        write("proc/net/" + protocol, socket.formatted(usual));
        assertThat(notices()).isEmpty();

        write("proc/net/" + protocol, socket.formatted(needed));

        assertThat(notices()).containsExactly("port " + protocol + "/" + needed + " is in use");
    }

    @Test
    void theRunningServiceMayHoldItsPorts() throws Exception {
        boot();
        write("proc/net/tcp", "0: 00000000:1A7F 00000000:0000 0A");
        assertThat(notices(NO_RANGE)).containsExactly("port tcp/6783 is in use");

        commands.put("systemctl show -p SubState fastdp", "SubState=start\n");

        assertThat(notices(NO_RANGE)).isEmpty();
    }

    @Test
    void aLiveHostNeedsSystemd() throws Exception {
        live = true;

        assertThat(notices(NO_RANGE)).singleElement().asString().startsWith("systemd is not running");
    }

    @Test
    void theConfiguredRangeAndBridgeAreChecked() throws Exception {
        write("proc/net/route", ROUTES.replace("weave", "wide"));

        assertThat(plan().hasProblems()).isTrue();
        assertThat(notices("--flags=--weave-bridge=wide")).isEmpty();
        assertThat(notices("--flags=--ipalloc-range 10.64.0.0/16")).isEmpty();
        assertThat(notices(NO_RANGE)).isEmpty();
    }

    @Test
    void aMissingModuleIsNotedWithThePackageOfTheDistribution() throws Exception {
        commands.clear();
        write("etc/os-release", "ID=ubuntu");

        assertThat(plan().notices()).singleElement().satisfies(note -> {
            assertThat(note.blocking()).isFalse();
            assertThat(note.what()).contains("module vxlan is missing", "sleeve");
            assertThat(note.fix()).contains("apt-get install linux-modules-extra-");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"/home/me/jdk", "/root/jdk", "/run/user/1000/jdk"})
    void aJavaThatTheServiceCannotAccessIsAProblem(String home) throws Exception {
        write(home + "/bin/java", "");
        Files.createSymbolicLink(root.resolve("jdk"), Path.of(home.substring(1)));

        assertThat(plan("--java-home=" + home).hasProblems()).isTrue();
        assertThat(notices("--java-home=/jdk"))
                .containsExactly("Java is in /jdk, but the service cannot access home directories");
    }

    @Test
    void replacingWeaveNetRequiresItsContainer() throws IOException {
        boot();

        assertThatIOException().isThrownBy(() -> plan("--replace-weave")).withMessageContaining("no container 'weave'");
    }

    @Test
    void replacingWeaveNetRequiresItsRangeAndPassword() throws Exception {
        boot();
        write("proc/77/comm", "weaver");
        write("proc/net/tcp", "0: 00000000:1A7F 00000000:0000 0A");
        commands.put("docker inspect -f {{.State.Running}} weave", "true\n");
        commands.put(
                "docker inspect -f {{join .Args \"\\n\"}} weave", "--port\n6783\n--ipalloc-range\n198.51.100.0/24\n");
        commands.put("docker inspect -f {{join .Config.Env \"\\n\"}} weave", "WEAVE_PASSWORD=secret\n");

        assertThat(notices("--replace-weave", NO_RANGE))
                .containsExactly(
                        "Weave Net uses the range 198.51.100.0/24 on this host",
                        "Weave Net uses a password on this host");
        assertThat(plan("--replace-weave").config().range()).isEqualTo("198.51.100.0/24");
        write(ServiceConfig.PASSWORD_FILE, "secret");
        assertThat(notices("--replace-weave", NO_RANGE)).hasSize(1);
    }

    private void boot() throws IOException {
        live = true;
        Files.createDirectories(root.resolve("run/systemd/system"));
    }

    private InstallPlan plan(String... options) throws IOException, UsageException {
        InstallHost host = new InstallHost(
                root, live, command -> Optional.ofNullable(commands.get(String.join(" ", command))), List::of);
        return InstallPlan.of(host, InstallOptions.of(InstallOptions.parse(List.of(options))));
    }

    private List<String> notices(String... options) throws IOException, UsageException {
        return plan(options).notices().stream().map(InstallCheckResult::what).toList();
    }

    private void write(String name, String content) throws IOException {
        Path file = Path.of(root.toString(), name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, content + "\n");
    }
}
