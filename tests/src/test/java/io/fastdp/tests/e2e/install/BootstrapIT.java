package io.fastdp.tests.e2e.install;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.FakeSystemd;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.NotInMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sets up a node with {@code bootstrap-node} from an unpacked archive. Only systemd is faked. */
@AnyConfiguration(repeatedInMain = false)
class BootstrapIT {
    @NotInMain("It needs an agent without a password.")
    @Test
    void aHostJoinsAndLeavesWithoutATrace() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            Agent peer = other.launch(List.of(), "--ipalloc-init=consensus=2", "--dns-domain=lab.test.");
            peer.awaitReady();
            Path script = archive(lab).resolve("bootstrap-node");
            Path tools = FakeSystemd.tools(lab);
            List<String> links = node.links();
            List<Path> installed = List.of(
                    Path.of("/opt/fastdp"),
                    Path.of("/etc/fastdp"),
                    Path.of("/etc/systemd/system/fastdp.service"),
                    Path.of("/usr/local/bin/fastdp"),
                    Path.of("/usr/local/bin/weave"),
                    Path.of("/opt/cni/bin/weave-net"),
                    Path.of("/etc/cni/net.d/10-weave.conflist"),
                    Path.of("/run/fastdp"),
                    Path.of("/weavedb/weavestate.json"));
            assertThat(installed).noneMatch(Files::exists);
            Path saved = lab.directory("saved");
            String flags = "--name=" + node.peerName() + " --ipalloc-init=consensus=2 --weave-bridge=wide --db-prefix="
                    + saved.resolve("net-");

            String[] install = {script.toString(), "--cni", "--no-password", "--flags", flags, other.address()};
            CommandResult refused = FakeSystemd.attempt(node, tools, install);
            assertThat(refused.output()).contains("problem: ", "run 'fastdp connect " + node.address() + "'");
            assertThat(installed).noneMatch(Files::exists);
            other.fastdp("connect", node.address()).orFail();

            String first = FakeSystemd.run(node, tools, install);

            assertThat(Path.of("/etc/fastdp/fastdp.env")).content().contains("--dns-domain=lab.test.");
            assertThat(first).contains("installed /opt/fastdp", "started the service fastdp", "the agent runs");
            peer.awaitEstablished("fastdp", 1);
            lab.addNamespace("left");
            String address =
                    node.run("fastdp", "attach", "left").orFail().output().strip();
            TestPod left = TestPod.existing(lab, "left", address + "/12");
            TestPod right = other.pod("right");
            left.awaitPing(right, peer::log);
            assertThat(Files.readString(Path.of("/opt/cni/bin/weave-net"), ISO_8859_1))
                    .startsWith("\u007fELF");
            assertThat(FakeSystemd.run(node, tools, script.toString())).endsWith("nothing to do\n");
            whatDoesNotComeUpIsTakenBack(node, tools, script, flags);
            left.awaitPing(right, FakeSystemd::log);

            FakeSystemd.run(node, tools, "fastdp", "expose");
            FakeSystemd.run(node, tools, "systemctl", "stop", "fastdp");
            assertThat(FakeSystemd.run(node, tools, "ss", "-lnu"))
                    .as("the kernel's VXLAN")
                    .contains(":6784");
            assertThat(FakeSystemd.run(node, tools, script.toString())).contains("started the service fastdp");
            peer.awaitEstablished("fastdp", 1);

            assertThat(FakeSystemd.run(node, tools, script.toString(), "--uninstall"))
                    .contains("left the network", "removed /opt/fastdp");
            assertThat(installed).noneMatch(Files::exists);
            assertThat(node.links()).isEqualTo(links);
            assertThat(saved).isEmptyDirectory();
            assertThat(FakeSystemd.run(node, tools, script.toString(), "--uninstall"))
                    .isEqualTo("nothing to do\n");

            Files.delete(Path.of("/run/systemd/system"));
            Path none = lab.directory("none");
            assertThat(FakeSystemd.run(node, none, script.toString(), "--force"))
                    .contains(
                            "installed the service fastdp", "the agent was not started because systemd is not running");
            assertThat(FakeSystemd.run(node, none, script.toString(), "--uninstall"))
                    .contains("removed /opt/fastdp");
            assertThat(installed).noneMatch(Files::exists);
        }
    }

    @Thorough
    @Test
    void aHostWithIpv6AloneJoins() throws Exception {
        try (Lab lab = Lab.open(Lab.Underlay.IPV6)) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            String range = "--ipalloc-range6=" + Lab.IPV6_RANGE;
            Agent peer = other.launch(List.of(), range, "--ipalloc-init=consensus=1", node.ipv6());
            peer.awaitReady();
            String script = archive(lab).resolve("bootstrap-node").toString();
            Path tools = FakeSystemd.tools(lab);

            FakeSystemd.run(
                    node,
                    tools,
                    script,
                    "--no-password",
                    "--flags",
                    "--name=" + node.peerName(),
                    "[" + other.ipv6() + "]:6783");
            try {
                peer.awaitEstablished("fastdp", 1);
                lab.addNamespace("left");
                String twin = node.run("fastdp", "attach", "left")
                        .orFail()
                        .output()
                        .lines()
                        .toList()
                        .get(1);

                other.pod("right", "10.40.0.5/12")
                        .withDerivedIpv6(Lab.IPV6_RANGE)
                        .awaitPing(TestPod.existing(lab, "left", twin + "/108"), FakeSystemd::log);
                assertThat(FakeSystemd.run(node, tools, script)).endsWith("nothing to do\n");
            } finally {
                FakeSystemd.run(node, tools, script, "--uninstall");
            }
        }
    }

    /** The flags are right, as far as can be known without a start. */
    private static void whatDoesNotComeUpIsTakenBack(Node node, Path tools, Path script, String flags)
            throws IOException {
        Path configuration = Path.of("/etc/fastdp/fastdp.env");
        String worked = Files.readString(configuration);
        Path ofLaterRelease = Files.createFile(script.resolveSibling("lib/later"));
        Path password = Files.writeString(node.lab().directory("typed").resolve("password"), "secret\n");

        CommandResult outcome = FakeSystemd.attempt(
                node,
                tools,
                script.toString(),
                "--password-file",
                password.toString(),
                "--flags",
                flags + " --host=192.0.2.1");

        assertThat(outcome.status()).isEqualTo(1);
        assertThat(outcome.output()).contains("installed /opt/fastdp", "restarted the service fastdp");
        assertThat(outcome.errors())
                .startsWith("bootstrap-node: the agent did not start, so the previous installation was restored");
        assertThat(configuration).hasContent(worked);
        assertThat(Path.of("/opt/fastdp/lib/later")).doesNotExist();
        Files.delete(ofLaterRelease);
        assertThat(configuration.getParent()).isDirectoryNotContaining("glob:**{password,worked}");
        assertThat(FakeSystemd.run(node, tools, "fastdp", "status")).contains("Encryption: disabled");
        assertThat(FakeSystemd.run(node, tools, script.toString())).endsWith("nothing to do\n");
    }

    /** The program with what belongs to it, as an archive of dist/ is unpacked; class data take a minute here. */
    private static Path archive(Lab lab) {
        Path archive = lab.directory("archive");
        Lab.shell("cp -Rp " + Environment.installation() + "/. " + archive + " && rm " + archive + "/lib/classes.list")
                .orFail();
        return archive;
    }
}
