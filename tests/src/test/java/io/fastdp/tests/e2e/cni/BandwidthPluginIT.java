package io.fastdp.tests.e2e.cni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.UnloadedKernelModule;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.TokenBucket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Chains the standard plugin {@code bandwidth} behind fastdp's CNI plugin, with each data path in the kernel. */
@RunsIn({Configuration.VXLAN, Configuration.OPENVSWITCH})
@Thorough
@Needs(Need.POD_RUNTIME)
@OnKernel(LabKernel.FULL_GUEST)
class BandwidthPluginIT {
    private static final String OURS = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"weave-net\"%s}";
    private static final String LIMITS = """
            {"cniVersion":"1.0.0","name":"weave","type":"bandwidth","prevResult":%s,"runtimeConfig":{"bandwidth":
             {"ingressRate":2000000,"ingressBurst":1000000,"egressRate":3000000,"egressBurst":1000000}}}
            """;

    @Test
    void limitsSurviveRestartsAndRepairsAndEndWithThePod() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            List<Node> nodes = List.of(node, lab.node(2));
            Agent agent = CniPluginIT.launch(node, nodes);
            nodes.get(1).launch(nodes).awaitEstablished("fastdp", 1);
            node.fastdp("expose").orFail();
            TestPod other = nodes.get(1).pod("other");
            Plugin ours = CniPluginIT.install(node).with("CNI_CONTAINERID", "1".repeat(64));
            TestPod pod = CniPluginIT.add(lab, ours, "limited");
            ours = ours.with("CNI_NETNS", pod.namespace().toString());
            Plugin bandwidth = new Plugin(
                    List.of("/usr/bin/nsenter", "--net=" + node.namespace(), "/usr/lib/cni/bandwidth"),
                    ours.environment());
            String result = call(bandwidth, "ADD", LIMITS.formatted(call(ours, "ADD", OURS.formatted(""))));

            agent.kill();
            agent = CniPluginIT.launch(node, nodes);
            agent.awaitEstablished("fastdp", 1);
            Lab.ip("-n %s link del weave", node);
            pod.awaitPing(other, agent::log);

            call(ours, "CHECK", OURS.formatted(",\"prevResult\":" + result));
            call(bandwidth, "CHECK", LIMITS.formatted(result));
            TokenBucket.ingress(node).awaitThrottling(other, pod);
            TokenBucket.egress(node).awaitThrottling(pod, other);
            assertThat(node.fastdp("doctor").output()).isNotEmpty().doesNotContain("bwp", "vethwepl");

            call(bandwidth, "DEL", LIMITS.formatted(result));
            call(ours, "DEL", OURS.formatted(",\"prevResult\":" + result));
            assertThat(node.links()).noneMatch(link -> link.startsWith("bwp") || link.startsWith("vethwepl"));
        }
    }

    @Test
    void pluginIsConfiguredAlthoughTheModulesAreHidden() throws Exception {
        try (Lab lab = Lab.open()) {
            CommandResult result = setupWithoutModuleDirectory(lab.node(1));

            assertThat(result.output()).contains("\"bandwidth\"");
            assertThat(result.errors()).doesNotContain("bandwidth");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ifb", "sch_tbf"})
    void pluginIsLeftOutIfTheKernelLacksAModule(String module) throws Exception {
        UnloadedKernelModule blocked = UnloadedKernelModule.block(module);
        try (blocked;
                Lab lab = Lab.open()) {
            CommandResult result = setupWithoutModuleDirectory(lab.node(1));

            assertThat(result.output()).contains("\"weave-net\"").doesNotContain("\"bandwidth\"");
            assertThat(result.errors()).contains("this kernel has no module " + module);
        }
    }

    /** Runs {@code setup-cni} as the preset for Talos does. The output ends with the configuration. */
    private static CommandResult setupWithoutModuleDirectory(Node node) {
        String script = """
                [ ! -d /lib/modules ] || mount -t tmpfs none /lib/modules
                ln -s /usr/lib/cni/bandwidth %1$s/
                setpriv --bounding-set=-sys_module,-sys_admin %2$s setup-cni --plugin-dir=%1$s --conf-dir=%1$s
                cat %1$s/10-weave.conflist
                """.formatted(node.lab().directory("cni"), Environment.program());
        var before = node.links();
        CommandResult result =
                node.run("unshare", "--mount", "sh", "-ec", script).orFail();
        assertThat(node.links()).isEqualTo(before);
        return result;
    }

    private static String call(Plugin plugin, String command, String config) throws Exception {
        return CniPluginIT.succeeded(plugin.with("CNI_COMMAND", command).call(config));
    }
}
