package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.NotInMain;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Agents in Kubernetes mode whose kubelets report duplicate or changing node addresses. */
@AnyConfiguration
class NodeAddressesIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    /** The first device of each virtual machine leads to a network of its own. */
    private static final String SAME = "10.0.2.15";

    @Test
    void nodesThatReportOneAddressWaitForOthersAndNameEachOther() throws IOException {
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            for (Node node : nodes) {
                node.run("ip", "address", "add", SAME + "/24", "dev", "lo").orFail();
                api.putNode(node.name(), SAME);
            }
            List<Agent> agents = nodes.stream()
                    .map(node -> Agent.launchInPod(node, api.uri().toString()))
                    .toList();
            awaitStatus(agents.get(0), "node02 reports this node's own address " + SAME);
            awaitStatus(agents.get(1), "node01 reports this node's own address " + SAME);
            awaitStatus(agents.get(0), "awaiting consensus (quorum: 2, known: 1)");
            assertThat(nodes).noneMatch(node -> api.isNetworkUp(node.name()));

            nodes.forEach(node -> api.putNode(node.name(), node.address()));

            for (Agent agent : agents) {
                Await.until(
                        "readiness",
                        LIMIT,
                        agent::log,
                        () -> agent.http("/status").output().contains("Status: ready"));
                assertThat(agent.page("/status")).doesNotContain(SAME);
            }
        }
    }

    @Test
    void podsTalkAgainAfterAllNodesHaveMoved() throws IOException {
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2));
            nodes.forEach(node -> api.putNode(node.name(), node.address()));
            List<Agent> agents = nodes.stream()
                    .map(node -> Agent.launchInPod(node, api.uri().toString()))
                    .toList();
            agents.forEach(Agent::awaitReady);
            TestPod left = nodes.get(0).pod("pod1");
            TestPod right = nodes.get(1).pod("pod2");
            left.awaitPing(right, agents.get(0)::log);

            for (Node node : nodes) {
                node.run("ip", "address", "flush", "dev", "eth0").orFail();
                node.run("ip", "address", "add", moved(node) + "/16", "dev", "eth0")
                        .orFail();
            }
            nodes.forEach(node -> api.putNode(node.name(), moved(node)));

            Await.until(
                    "connection to the new address",
                    LIMIT,
                    () -> agents.get(0).connections() + agents.get(0).log(),
                    () -> agents.get(0)
                            .connections()
                            .lines()
                            .anyMatch(line -> line.contains(moved(nodes.get(1))) && line.contains("established")));
            left.awaitPing(right, agents.get(0)::log);
        }
    }

    /** The first node cannot dial the second, whose routes choose an address that its object does not list. */
    @Test
    @NotInMain("a password admits every address")
    void nodeJoinsFromTheSourceAddressThatItHasRecorded() throws IOException {
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            Node first = lab.node(1);
            Node second = lab.node(2);
            Node stranger = lab.node(3);
            api.putNode(first.name(), first.address());
            Agent member = Agent.launchInPod(first, api.uri().toString());
            member.awaitReady();
            stranger.launch(List.of(first), "--ipalloc-init=observer");
            awaitStatus(member, "`fastdp connect " + stranger.address() + "`");

            api.putNode(second.name(), "192.0.2.2");
            Agent joiner = Agent.launchInPod(second, api.uri().toString());

            joiner.awaitEstablished("fastdp", 1);
            assertThat(api.annotations())
                    .containsEntry("fastdp.io/source-addresses", second.name() + "=" + second.address());
            assertThat(member.page("/status/connections")).doesNotContain(stranger.address());
        }
    }

    @Test
    @NotInMain("a password admits every address")
    void agentAdmitsTheNodesThatItKnewLastWhileTheApiServerIsDown() throws IOException {
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            Node first = lab.node(1);
            Node second = lab.node(2);
            api.putNode(first.name(), first.address());
            Agent member = Agent.launchInPod(first, api.uri().toString());
            member.awaitReady();
            assertThat(second.isGreetedAt(first.address())).isFalse();
            api.putNode(second.name(), second.address());
            Await.until("the admission", LIMIT, member::log, () -> second.isGreetedAt(first.address()));

            api.failing(request -> Optional.of(FakeApiServer.Fault.status(503)));
            member.stop();
            Agent.launchInPod(first, api.uri().toString()).awaitReady();

            assertThat(second.isGreetedAt(first.address())).isTrue();
            assertThat(lab.node(3).isGreetedAt(first.address())).isFalse();
        }
    }

    private static String moved(Node node) {
        return node.address().replace("172.17.0.", "172.17.0.1");
    }

    private static void awaitStatus(Agent agent, String text) {
        Await.until(
                text,
                LIMIT,
                () -> agent.statusOrError() + agent.log(),
                () -> agent.statusOrError().contains(text));
    }
}
