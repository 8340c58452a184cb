package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.deploy.Manifest;
import io.fastdp.tests.e2e.cni.CniPluginIT;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.OciImage;
import io.fastdp.tests.lab.kubernetes.RuncContainer;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.policy.ConnectionAttempts;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the image from {@code scripts/image} under runc, with the settings of the manifest in {@code deploy/}. */
@AnyConfiguration(repeatedInMain = false)
@Needs(Need.IMAGE)
class ContainerImageIT {

    /** Bits of {@code linux/capability.h}. */
    private static final Map<String, Integer> CAPABILITIES =
            Map.of("DAC_OVERRIDE", 1, "NET_ADMIN", 12, "NET_RAW", 13, "SYS_MODULE", 16, "SYS_ADMIN", 21);

    private final Manifest manifest;

    ContainerImageIT() throws IOException {
        manifest = Manifest.ours();
    }

    @Test
    void podsOfTwoNodesTalkThroughContainersThatMayDoLittle() throws Exception {
        int size = 2;
        List<RuncContainer> containers = new ArrayList<>();
        List<Closeable> opened = new ArrayList<>();
        try (Lab lab = Lab.open()) {
            OciImage image = OciImage.unpack(lab);
            assertThat(image.root().resolve("opt/java/conf/security/java.security"))
                    .content()
                    .as("any other provider makes Java load those of all jars")
                    .containsPattern("(?m)^security.provider.1=SUN$")
                    .doesNotContainPattern("(?m)^security.provider.\\d+=(?!(SUN|SunRsaSign|SunEC|SunJSSE|SunJCE)$)");
            FakeApiServer server = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0);
            opened.add(server);
            List<Node> nodes =
                    IntStream.rangeClosed(1, size).mapToObj(lab::node).toList();
            nodes.forEach(node -> server.putNode(node.name(), node.address()));
            List<Agent> agents = new ArrayList<>();
            for (Node node : nodes) {
                prepare(node, image);
                RuncContainer container = launch(node, image, server);
                containers.add(container);
                opened.add(container);
                Agent agent = Agent.of(node, container.process());
                agents.add(agent);
            }
            for (Agent agent : agents) {
                agent.awaitReady();
                agent.awaitEstablished("fastdp", size - 1);
            }
            Await.until(
                    "list of both nodes",
                    Lab.COMMAND_LIMIT,
                    () -> server.annotations() + agents.get(0).log(),
                    () -> nodes.stream()
                            .allMatch(
                                    node -> String.valueOf(server.annotations()).contains(node.name())));
            RuncContainer first = containers.get(0);
            assertThat(capabilities(first.pid()))
                    .isEqualTo(manifest.agent().getSecurityContext().getCapabilities().getAdd().stream()
                            .mapToLong(name -> 1L << CAPABILITIES.getOrDefault(name, 63))
                            .sum());
            assertThat(first.exec("/bin/sh", "-c", ": >/written").errors()).contains("Read-only file system");

            Plugin plugin = plugin(nodes.get(0));
            TestPod left = CniPluginIT.add(lab, plugin.with("CNI_CONTAINERID", "1".repeat(64)), "left");
            TestPod right = CniPluginIT.add(lab, plugin(nodes.get(1)).with("CNI_CONTAINERID", "2".repeat(64)), "right");
            left.awaitPing(right, agents.get(0)::log);
            assertThat(agents.get(0).log()).doesNotContain("ERRO", "Unable to set");

            assertThat(first.stop().status()).isZero();
        } finally {
            for (Closeable each : opened) {
                each.close();
            }
        }
    }

    /** Only a run with the slow tests compiles the image's plugins. */
    @Thorough
    @Test
    void portmapPublishesAPortOnAHostWithoutIptables() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node client = lab.node(2);
            Agent agent = node.launch(List.of(), "--ipalloc-init=consensus=1");
            agent.awaitReady();
            node.fastdp("expose").orFail();
            TestPod web = node.pod("web");
            web.run("sh", "-c", "ip route replace default via 10.32.0.1").orFail();
            Path programs = lab.directory("programs");
            node.run("sh", "-ec", "ln -s $(command -v nft) " + programs + "; sysctl -w net.ipv4.ip_forward=1")
                    .orFail();
            Path plugins = OciImage.unpack(lab).root().resolve("usr/lib/fastdp/cni");
            Plugin portmap = new Plugin(
                    List.of("/usr/bin/nsenter", "--net=" + node.namespace(), plugins + "/portmap"),
                    Map.of(
                            "PATH",
                            programs.toString(),
                            "CNI_PATH",
                            plugins.toString(),
                            "CNI_IFNAME",
                            "eth0",
                            "CNI_CONTAINERID",
                            "1".repeat(64),
                            "CNI_NETNS",
                            web.namespace().toString()));
            String config = """
                    {"cniVersion":"0.3.0","name":"weave","type":"portmap","snat":true,"runtimeConfig":{"portMappings":[
                      {"hostPort":%1$d,"containerPort":%2$d,"protocol":"tcp"},
                      {"hostPort":%1$d,"containerPort":%2$d,"protocol":"udp"}]},
                     "prevResult":{"ips":[{"version":"4","address":"%3$s/12"}]}}
                    """.formatted(SimulatedKubeProxy.PORT, SimulatedKubeProxy.TARGET, web.address());

            CniPluginIT.succeeded(portmap.with("CNI_COMMAND", "ADD").call(config));

            var hostPort = new SimulatedKubeProxy.Service(node.address(), web);
            assertThat(new ConnectionAttempts(lab).allowed(client, hostPort).mismatches())
                    .isEmpty();
            CniPluginIT.succeeded(portmap.with("CNI_COMMAND", "DEL").call(config));
            assertThat(node.run("nft", "list", "table", "ip", "cni_hostport")
                            .orFail()
                            .output())
                    .doesNotContain(web.address());
        }
    }

    /** The init container, to its end. */
    private void prepare(Node node, OciImage image) throws IOException {
        Path machine =
                Files.createDirectories(RuncContainer.host(node).resolve("etc")).resolve("machine-id");
        Files.writeString(machine, "%032x%n".formatted(node.name().hashCode()));
        try (RuncContainer container = RuncContainer.start(node, image, manifest, manifest.init(), Map.of())) {
            container.await(Lab.COMMAND_LIMIT).orFail();
        }
    }

    private RuncContainer launch(Node node, OciImage image, FakeApiServer server) throws IOException {
        Map<String, String> variables =
                Map.of("HOSTNAME", node.name(), "FASTDP_KUBE_API", server.uri().toString());
        return RuncContainer.start(node, image, manifest, manifest.agent(), variables);
    }

    /** As the init container installed it. */
    private static Plugin plugin(Node node) {
        Path host = RuncContainer.host(node);
        Path directory = host.resolve("opt/cni/bin");
        return new Plugin(
                List.of(directory.resolve("weave-net").toString()),
                Map.of(
                        "CNI_PATH",
                        directory.toString(),
                        "CNI_IFNAME",
                        "eth0",
                        "FASTDP_CNI_SOCKET",
                        host.resolve("run/fastdp/cni.sock").toString()));
    }

    private static long capabilities(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", String.valueOf(pid), "status")).stream()
                .filter(line -> line.startsWith("CapBnd:"))
                .mapToLong(line -> Long.parseUnsignedLong(line.substring(8).strip(), 16))
                .findFirst()
                .orElseThrow();
    }
}
