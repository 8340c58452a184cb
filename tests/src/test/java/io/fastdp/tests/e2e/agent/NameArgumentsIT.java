package io.fastdp.tests.e2e.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands accept and display Docker container names, DNS names and pod names. */
@AnyConfiguration
@Needs(Need.DOCKER)
class NameArgumentsIT {
    @Test
    void containersOfDockerAreKnownByNameAndId() throws IOException {
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            DockerNode one = new DockerNode(nodes.get(0), nodes);
            DockerNode two = new DockerNode(nodes.get(1), nodes);
            for (DockerNode host : List.of(one, two)) {
                host.agent().awaitEstablished("fastdp", 1);
                host.docker(DockerNode.CREATE_NETWORK + "--subnet 10.32.0.0/12 lab");
            }
            one.run("here", "--network lab");
            one.run("plain", "");
            two.run("there", "--network lab --network-alias shop");
            String id = one.docker("ps -qf name=here");
            one.await("fastdp dns-lookup shop", two.address("there"));

            assertThat(output(one, "ps here")).startsWith(id + " 0a:58:").hasLineCount(1);
            assertThat(output(one, "ps --names " + id)).startsWith("here 0a:58:");
            one.await(
                    "fastdp trace " + id + " shop.weave.local tcp 80",
                    "here (" + one.address("here") + ") to shop.weave.local (" + two.address("there")
                            + "), 80/tcp: arrives");
            assertThat(output(one, "trace here " + two.docker("inspect -f {{.Id}} there")))
                    .contains("arrives");
            assertThat(one.shell("fastdp trace there here").errors()).contains("there runs on another node");
            assertThat(output(one, "capture here there --time 1ms -w -")).contains("packets of here on ");

            String address = output(one, "attach plain").strip();
            assertThat(output(one, "ps --names plain")).startsWith("plain ").contains(address + "/12");
            assertThat(output(one, "detach $(docker ps -qf name=plain)")).contains(address);
            assertThat(one.agent().addresses()).doesNotContain(address + "/");
            assertThat(one.shell("fastdp attach there").errors()).contains("there runs on another node");
            one.run("asking", "-e WEAVE_CIDR=10.32.9.9/12");
            one.await("fastdp ps --names asking", "10.32.9.9/12");
            assertThat(output(one, "detach asking")).contains("10.32.9.9");
            String kept = output(one, "attach plain").strip();
            one.docker("stop plain");
            assertThat(one.shell("fastdp attach plain").errors()).contains("container plain is not running");
            assertThat(one.agent().addresses()).contains(kept + "/");
            one.docker("rm plain");
            Await.until(
                    "release of " + kept,
                    Lab.COMMAND_LIMIT,
                    one::logs,
                    () -> !one.agent().addresses().contains(kept + "/"));
        }
    }

    private static String output(DockerNode host, String arguments) {
        return host.shell("fastdp " + arguments + " >/run/output; tr -cd '[:print:]\\n' </run/output")
                .orFail()
                .output();
    }

    @ParameterizedTest
    @ValueSource(strings = {"EXPECT_NPC=1", "EXPECT_NPC=0"})
    void podsOfAllNodesAreKnownByNameWithAndWithoutPolicies(String policies) throws IOException {
        try (KubernetesNode cluster = new KubernetesNode()) {
            KubernetesNode other = new KubernetesNode(cluster);
            cluster.launch(policies);
            other.launch(policies);
            cluster.agent().awaitEstablished("fastdp", 1);
            other.agent().awaitEstablished("fastdp", 1);
            TestPod web = cluster.run("web-0");
            TestPod db = other.run("db-0");
            web.awaitPing(db, cluster.agent()::log);
            Node node = cluster.node();

            assertThat(node.fastdp("trace", "web-0", "shop/db-0").orFail().output())
                    .startsWith("shop/web-0 (" + web.address() + ") to shop/db-0 (" + db.address() + ")");
            assertThat(node.fastdp("trace", "db-0", "shop/web-0").errors()).contains("db-0 runs on node02");

            String second =
                    node.fastdp("attach", "shop/web-0").orFail().output().strip();
            assertThat(second).isNotEqualTo(web.address());
            for (String source : List.of("web-0", second)) {
                assertThat(node.fastdp("trace", source, "db-0", "--json").output())
                        .containsPattern("\"agrees\": ?true");
            }
            assertThat(node.fastdp("detach", "shop/web-0").orFail().output()).contains(second);
            assertThat(cluster.agent().addresses())
                    .contains(web.address() + "/")
                    .doesNotContain(second + "/");
        }
    }
}
