package io.fastdp.agent.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KubeInitCommandTest {
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> asked = new ArrayList<>();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private String missing = "";
    private boolean mayLoad = true;

    @TempDir
    private Path root;

    @BeforeEach
    void nodeHasABridgeAndAPlugin() throws IOException {
        Files.createDirectories(setting().getParent());
        Files.writeString(setting(), "0\n");
        Files.writeString(root.resolve("fastdp-cni"), "program");
    }

    @Test
    void nodeIsPrepared() throws UsageException, IOException {
        assertThat(run()).isZero();

        assertThat(asked).containsExactly("openvswitch", "vxlan", "vport_vxlan", "br_netfilter", "xt_set");
        assertThat(setting()).hasContent("1");
        assertThat(root.resolve("opt/cni/bin/weave-net")).exists();
        assertThat(root.resolve("etc/cni/net.d/10-weave.conflist")).content().contains("\"hairpinMode\": true");
    }

    @Test
    void secondaryNetworkInstallsOnlyThePlugin() throws UsageException, IOException {
        environment.put("SECONDARY_NETWORK", "1");

        assertThat(run()).isZero();

        assertThat(asked).containsExactly("openvswitch", "vxlan", "vport_vxlan");
        assertThat(setting()).hasContent("0");
        assertThat(root.resolve("opt/cni/bin/weave-net")).exists();
        assertThat(root.resolve("etc/cni")).doesNotExist();
    }

    @Test
    void expectNpcZeroNeedsNoSets() throws UsageException, IOException {
        environment.put("EXPECT_NPC", "0");
        missing = "xt_set";

        assertThat(run()).isZero();
        assertThat(asked).containsExactly("openvswitch", "vxlan", "vport_vxlan", "br_netfilter");
    }

    @Test
    void aKernelWithoutDatapathIsNamedAndUsed() throws UsageException, IOException {
        missing = "openvswitch";

        assertThat(run()).isZero();
        assertThat(errors()).contains("no module openvswitch");
    }

    @Test
    void aKernelWithoutTheVxlanVportTypeIsNoFault() throws UsageException, IOException {
        missing = "vport_vxlan";

        assertThat(run()).isZero();
        assertThat(errors()).doesNotContain("vport_vxlan");
    }

    @Test
    void setsAreForAControllerBesideTheAgentOnly() throws UsageException, IOException {
        missing = "xt_set";

        assertThat(run()).isZero();
        environment.put("EXPECT_NPC", "1");
        assertThat(run()).isEqualTo(1);
        assertThat(errors()).contains("\"xt_set\" does not exist", "remove EXPECT_NPC");
    }

    @Test
    void moduleThatMayBeBuiltInIsNoReasonToFail() throws UsageException, IOException {
        missing = "br_netfilter";

        assertThat(run()).isZero();
        assertThat(errors()).contains("Ignore the error if \"br_netfilter\" is built-in in the kernel");
    }

    @Test
    void builtInModulesNeedNoCapability() throws UsageException, IOException {
        mayLoad = false;
        environment.put("EXPECT_NPC", "1");

        assertThat(run()).isZero();
        assertThat(errors()).doesNotContain("module", "built-in");
        assertThat(setting()).hasContent("1");
    }

    @Test
    void modulesThatCannotBeLoadedAreNamedWithTheRemedy() throws UsageException, IOException {
        mayLoad = false;
        missing = "openvswitch";
        Files.delete(setting());

        assertThat(run()).isZero();
        assertThat(errors()).contains("SYS_MODULE", "'modprobe openvswitch'", "'modprobe br_netfilter'");
    }

    @Test
    void linkThatLeavesTheMountIsNamedWithTheRemedy() throws IOException {
        Path target = root.resolve("not-mounted");
        Files.createSymbolicLink(
                Files.createDirectories(root.resolve("opt/cni")).resolve("bin"), target);

        assertThatIOException()
                .isThrownBy(this::run)
                .withMessageContainingAll("/opt/cni/bin is a link to " + target, "preset", "cni.binDir");
    }

    @Test
    void missingSettingIsSaid() throws UsageException, IOException {
        Files.delete(setting());

        assertThat(run()).isZero();
        assertThat(errors()).contains("Cannot detect bridge-nf support");
    }

    @Test
    void hairpinModeIsWrittenIntoANewConfiguration() throws UsageException, IOException {
        environment.put("HAIRPIN_MODE", "false");

        assertThat(run()).isZero();
        assertThat(root.resolve("etc/cni/net.d/10-weave.conflist")).content().contains("\"hairpinMode\": false");
    }

    @Test
    void weaveCniPluginDirIsWhereThePluginGoes() throws UsageException, IOException {
        environment.put("WEAVE_CNI_PLUGIN_DIR", root.resolve("elsewhere").toString());

        assertThat(run()).isZero();
        assertThat(root.resolve("elsewhere/weave-net")).exists();
    }

    private int run() throws UsageException, IOException {
        environment.put("HOST_ROOT", root.toString());
        PrintStream printed = new PrintStream(errors, true, StandardCharsets.UTF_8);
        Console console = new Console(printed, printed);
        KubeInitCommand.Modules modules = new KubeInitCommand.Modules() {
            @Override
            public boolean mayLoad() {
                return mayLoad;
            }

            @Override
            public boolean load(String name) {
                asked.add(name);
                return mayLoad && !name.equals(missing);
            }

            @Override
            public boolean hasOpenvswitch() {
                return !missing.equals("openvswitch");
            }
        };
        return new KubeInitCommand(
                        modules,
                        root.resolve("proc/sys/net"),
                        environment,
                        console,
                        variables -> new SetupCniCommand(root.resolve("fastdp-cni"), variables, console).run(List.of()))
                .run(List.of());
    }

    private Path setting() {
        return root.resolve("proc/sys/net/bridge/bridge-nf-call-iptables");
    }

    private String errors() {
        return errors.toString(StandardCharsets.UTF_8);
    }
}
