package io.fastdp.tests.e2e.weave;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.weave.WeaveLeftovers;
import io.fastdp.tests.lab.weave.WeaveRouter;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * An agent takes over the state that Weave Net's router left, and leaves state on which that router can start again.
 */
class WeaveMigrationIT {
    /** Of the 30 s for which other flows are kept. */
    private static final Duration SOON = Duration.ofSeconds(10);

    @Test
    @Smoke
    void agentSendsAsTheRouterDidAndLeavesWhatThatCanStartOn() throws Exception {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            WeaveLeftovers.on(node);
            Path data = lab.directory(node.name()).resolve("weavedata.db");
            byte[] before = Files.readAllBytes(data);
            String stale = WeaveLeftovers.REMOTE.toString();
            assertThat(node.flows()).singleElement().asString().contains(stale);
            WeaveLeftovers.exchangeHeartbeat(node, lab.node(2));
            lab.node(3)
                    .run("sh", "-c", "echo stranger | socat -u - UDP:" + node.address() + ":6783,sourceport=6783")
                    .orFail();

            Agent agent = node.launch(List.of(), "--name=" + WeaveLeftovers.PEER);
            agent.awaitReady();
            assertThat(lab.node(3).isGreetedAt(node.address())).isFalse();
            Agent peer = lab.node(2).launch(List.of(node));
            peer.awaitEstablished("fastdp", 1);

            Await.until(
                    "only flows of the agent",
                    SOON,
                    () -> String.join("\n", node.flows()) + agent.log(),
                    () -> node.flows().stream().noneMatch(flow -> flow.contains(stale)));
            String sends = "tun_id=0x[0-9a-f]+%03x,".formatted(WeaveLeftovers.SHORT_ID);
            assertThat(node.flows())
                    .filteredOn(flow -> flow.contains("set(tunnel("))
                    .isNotEmpty()
                    .allSatisfy(flow -> assertThat(flow).containsPattern(sends));

            agent.stop();
            assertThat(node.flows()).isNotEmpty().noneMatch(flow -> flow.contains("ufid:"));
            assertThat(Files.readAllBytes(data)).isNotEqualTo(before);
        }
    }

    /** Only the second host names the first, so the first router has saved no peer. */
    @Test
    void migratedHostKeepsTheMembersOfTheRealRouter() {
        WeaveRouter.assumeAvailable();
        try (Lab lab = Lab.open()) {
            Node first = lab.node(1);
            Node second = lab.node(2);
            Agent router = WeaveRouter.launch(first, List.of(), List.of());
            Agent other = WeaveRouter.launch(second, List.of(first), List.of());
            router.awaitEstablished("fastdp", 1);
            TestPod left = WeaveRouter.pod(first, "left", router.allocate("left") + "/12");
            TestPod right = WeaveRouter.pod(second, "right", other.allocate("right") + "/12");
            left.awaitPing(right, router::log);

            router.stop();
            Agent agent = first.launch(List.of());
            agent.awaitEstablished("fastdp", 1);
            left.awaitPing(right, agent::log);
            assertThat(lab.node(3).isGreetedAt(first.address())).isFalse();

            other.stop();
            second.launch(List.of(first)).awaitEstablished("fastdp", 1);
            left.awaitPing(right, agent::log);
        }
    }

    @Test
    void migratedNodeOfKubernetesKeepsTheRealRoutersOfTheOtherNodes() throws IOException {
        WeaveRouter.assumeAvailable();
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            nodes.forEach(node -> api.putNode(node.name(), node.address()));
            Agent router = WeaveRouter.launch(nodes.get(0), nodes, List.of());
            Agent other = WeaveRouter.launch(nodes.get(1), nodes, List.of());
            router.awaitEstablished("fastdp", 1);
            TestPod left = WeaveRouter.pod(nodes.get(0), "left", router.allocate("left") + "/12");
            TestPod right = WeaveRouter.pod(nodes.get(1), "right", other.allocate("right") + "/12");

            router.stop();
            Agent agent = Agent.launchInPod(nodes.get(0), api.uri().toString());
            agent.awaitEstablished("fastdp", 1);
            left.awaitPing(right, agent::log);

            api.putNode(lab.node(3).name(), lab.node(3).address());
            WeaveRouter.launch(lab.node(3), nodes, List.of()).awaitEstablished("fastdp", 2);
            assertThat(lab.node(4).isGreetedAt(nodes.get(0).address())).isFalse();
        }
    }
}
