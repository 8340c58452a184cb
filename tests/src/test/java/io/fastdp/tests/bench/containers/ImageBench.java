package io.fastdp.tests.bench.containers;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.deploy.Manifest;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.kubernetes.OciImage;
import io.fastdp.tests.lab.kubernetes.RuncContainer;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Measures the size of the container image, and its start time and memory under runc with the manifest's settings. */
@OnKernel(LabKernel.ANY)
@Needs(Need.IMAGE)
class ImageBench {

    private static final String CONFIG = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"weave-net\"}";
    private static final int PODS = Environment.number("FASTDP_E2E_IMAGE_PODS", 3);

    private final Manifest manifest;

    ImageBench() throws IOException {
        manifest = Manifest.ours();
    }

    @Test
    void sizeStartAndMemory() throws Exception {
        double megabytes = Files.size(OciImage.archive()) / 1e6;
        Figures.record(Subject.CONTAINERS, "size of the compressed image", megabytes, "MB", Goal.atMost(130));
        try (Lab lab = Lab.open();
                FakeApiServer server = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            OciImage image = OciImage.unpack(lab);
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            for (Node node : nodes) {
                server.putNode(node.name(), node.address());
                prepare(node, image);
            }
            try (RuncContainer first = launch(nodes.get(0), image, server)) {
                Agent.of(nodes.get(0), first.process()).awaitAnswer();
                long start = System.nanoTime();
                try (RuncContainer second = launch(nodes.get(1), image, server)) {
                    Agent agent = Agent.of(nodes.get(1), second.process());
                    agent.awaitReady();
                    double ready = (System.nanoTime() - start) / 1e9;
                    agent.awaitEstablished("fastdp", 1);
                    plugIn(lab, nodes.get(1));

                    Figures.record(
                            Subject.CONTAINERS, "time from container start until ready", ready, "s", Goal.atMost(3));
                    String what = "memory of the agent's container, 1 peer, %d pods".formatted(PODS);
                    double resident = Agent.resourceUsage(second.pid()).residentMebibytes();
                    Figures.record(Subject.CONTAINERS, what, resident, "MiB", Goal.atMost(120));
                }
            }
        }
    }

    /** The init container, to its end. */
    private void prepare(Node node, OciImage image) throws IOException {
        Path etc = Files.createDirectories(RuncContainer.host(node).resolve("etc"));
        Files.writeString(
                etc.resolve("machine-id"), "%032x%n".formatted(node.name().hashCode()));
        try (RuncContainer container = RuncContainer.start(node, image, manifest, manifest.init(), Map.of())) {
            container.await(Lab.COMMAND_LIMIT).orFail();
        }
    }

    private RuncContainer launch(Node node, OciImage image, FakeApiServer server) throws IOException {
        Map<String, String> variables =
                Map.of("HOSTNAME", node.name(), "FASTDP_KUBE_API", server.uri().toString());
        return RuncContainer.start(node, image, manifest, manifest.agent(), variables);
    }

    private static void plugIn(Lab lab, Node node) throws IOException, InterruptedException {
        Path host = RuncContainer.host(node);
        Path directory = host.resolve("opt/cni/bin");
        for (int i = 0; i < PODS; i++) {
            lab.addNamespace("pod" + i);
            Plugin plugin = new Plugin(
                    List.of(directory.resolve("weave-net").toString()),
                    Map.of(
                            "CNI_COMMAND",
                            "ADD",
                            "CNI_CONTAINERID",
                            "%064x".formatted(i),
                            "CNI_IFNAME",
                            "eth0",
                            "CNI_NETNS",
                            "/run/netns/pod" + i,
                            "CNI_PATH",
                            directory.toString(),
                            "FASTDP_CNI_SOCKET",
                            host.resolve("run/fastdp/cni.sock").toString()));
            Plugin.Answer added = plugin.call(CONFIG);
            if (added.status() != 0) {
                throw new AssertionError("not plugged in: " + added);
            }
        }
    }
}
