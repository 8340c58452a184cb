package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.deploy.Manifest;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.kubernetes.OciImage;
import io.fastdp.tests.lab.kubernetes.RuncContainer;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.shipped.BundleArchive;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Collects a support bundle in the image, under runc with the manifest's capabilities and mounts. */
@AnyConfiguration
@Needs(Need.IMAGE)
class ImageBundleIT {
    private static final String PASSWORD = "wfvAwt7sjQm2";
    private static final String FOREIGN_SECRET = "k9f2ab0d1e7c35fb";

    @Test
    void bundleDescribesTheNodeAndThePodWithoutSecrets() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            node.run("iptables-legacy", "-N", "OF-LEGACY").orFail();
            node.run("iptables-nft", "-N", "OF-NFT").orFail();

            BundleArchive bundle = collect(node);

            bundle.assertCompleteBut();
            assertThat(bundle.part("kernel/iptables.txt")).contains(":OF-LEGACY", ":OF-NFT");
            assertThat(bundle.part("service/unit.txt")).contains("\"image\": \"fastdp:lab\"");
            assertThat(bundle.part("service/state.txt")).contains("\"restartCount\": 7");
            assertThat(bundle.part("service/fastdp.env")).contains("RESTRICT_API=1\n", "WEAVE_PASSWORD=<redacted>\n");
            bundle.assertLacks(PASSWORD, FOREIGN_SECRET);
        }
    }

    /** Starts the manifest's pod on a node, and returns its bundle. */
    static BundleArchive collect(Node node) throws IOException {
        Manifest manifest = Manifest.ours();
        OciImage image = OciImage.unpack(node.lab());
        Path host = RuncContainer.host(node);
        Files.writeString(Files.createDirectories(host.resolve("etc")).resolve("machine-id"), "1".repeat(32));
        try (RuncContainer init = RuncContainer.start(node, image, manifest, manifest.init(), Map.of())) {
            init.await(Lab.COMMAND_LIMIT).orFail();
        }
        try (FakeApiServer server =
                new FakeApiServer(InetAddress.getByName(node.lab().ownAddress()), 0)) {
            server.putNode(node.name(), node.address());
            server.put("pods", agentPod(node));
            Map<String, String> variables = Map.of(
                    "HOSTNAME",
                    node.name(),
                    "FASTDP_KUBE_API",
                    server.uri().toString(),
                    "WEAVE_PASSWORD",
                    PASSWORD,
                    "RESTRICT_API",
                    "1",
                    "LOGIN",
                    FOREIGN_SECRET);
            try (RuncContainer container = RuncContainer.start(node, image, manifest, manifest.agent(), variables)) {
                Agent agent = Agent.of(node, container.process());
                agent.awaitReady();
                Await.until(
                        "CNI configuration",
                        Lab.COMMAND_LIMIT,
                        agent::log,
                        () -> Files.exists(host.resolve("etc/cni/net.d/10-weave.conflist")));
                container
                        .exec("fastdp", "bundle", "--timeout=2m", "/weavedb/report.tar.gz")
                        .orFail();
            }
        }
        return new BundleArchive(host.resolve("var/lib/weave/report.tar.gz"));
    }

    private static Map<String, Object> agentPod(Node node) {
        Map<String, Object> container = Map.of(
                "name",
                "weave",
                "image",
                "fastdp:lab",
                "env",
                List.of(Map.of("name", "LOGIN", "value", FOREIGN_SECRET)));
        return Map.of(
                "metadata",
                        Map.of(
                                "namespace",
                                "kube-system",
                                "name",
                                "weave-net-1",
                                "labels",
                                Map.of("name", "weave-net")),
                "spec", Map.of("nodeName", node.name(), "hostNetwork", true, "containers", List.of(container)),
                "status", Map.of("containerStatuses", List.of(Map.of("restartCount", 7))));
    }
}
