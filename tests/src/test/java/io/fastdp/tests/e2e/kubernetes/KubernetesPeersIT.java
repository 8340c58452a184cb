package io.fastdp.tests.e2e.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RingReport;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Agents in Kubernetes mode with a fake API server: exactly one peer reclaims the addresses of a deleted node. */
@AnyConfiguration
class KubernetesPeersIT {
    private static final int NODES = 3;
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Duration LONGER_THAN_AN_ABSENCE = Duration.ofSeconds(25);
    private static final Duration LONGER_THAN_AN_ANSWER = Duration.ofSeconds(12);
    /** It errs, breaks off, and hangs. */
    private static final List<Fault> FAULTS = List.of(Fault.status(500), Fault.status(0), new Fault(500, "", 60_000));

    @Test
    void spaceOfADeletedNodeComesBack() throws IOException {
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            List<Agent> agents = start(lab, api);
            Node lost = lab.node(NODES);
            assertThat(agents.get(0).ring().shares()).containsKey(lost.peerName());

            agents.get(NODES - 1).kill();
            api.deleteNode(lost.name());

            List<Agent> survivors = agents.subList(0, NODES - 1);
            awaitReturn(lost, survivors);
            Await.until(
                    "target that is gone",
                    LIMIT,
                    () -> logs(survivors),
                    () -> survivors.stream()
                            .noneMatch(agent ->
                                    agent.http("/status/targets").output().contains(lost.address())));
            assertThat(logs(survivors).split("rmpeer of " + lost.peerName(), -1))
                    .hasSize(2);
            // The addresses are taken first, then the name goes: an agent that is killed in between leaves the name to
            // find.
            Await.until(
                    "a list without " + lost.name(),
                    LIMIT,
                    () -> api.annotations() + logs(survivors),
                    () -> !String.valueOf(api.annotations()).contains(lost.peerName()));
        }
    }

    @Thorough
    @Test
    void agentThatOutlivesItsNodeKeepsItsSpace() throws IOException {
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            List<Agent> agents = start(lab, api);
            Node running = lab.node(NODES);

            api.deleteNode(running.name());

            Await.pause(LONGER_THAN_AN_ABSENCE);
            assertThat(agents.get(0).ring().shares()).containsKey(running.peerName());
            agents.get(NODES - 1).kill();
            awaitReturn(running, agents.subList(0, NODES - 1));
        }
    }

    private static void awaitReturn(Node lost, List<Agent> survivors) {
        Await.until(
                "return of what " + lost + " owned",
                LIMIT.multipliedBy(2),
                () -> logs(survivors),
                () -> survivors.stream().map(Agent::ring).allMatch(ring -> isBack(ring, lost)));
    }

    /** What an earlier cluster left on its bridge is the address of a node that it joins. */
    @Test
    @Smoke
    void networkIsUpOnlyWithAnAddressThatNoOtherNodeHas() throws IOException {
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            Node first = lab.node(1);
            Node second = lab.node(2);
            api.putNode(first.name(), first.address());
            Agent owner = Agent.launchInPod(first, api.uri().toString());
            Await.until("condition of " + first, LIMIT, owner::log, () -> api.isNetworkUp(first.name()));
            String address = bridgeAddress(first);
            second.run("ip", "link", "add", "weave", "type", "bridge").orFail();
            second.run("ip", "address", "add", address, "dev", "weave").orFail();

            api.putNode(second.name(), second.address());
            Agent joined = Agent.launchInPod(second, api.uri().toString());

            Await.until("condition of " + second, LIMIT, joined::log, () -> api.isNetworkUp(second.name()));
            assertThat(bridgeAddress(second)).as(joined.log()).isNotEmpty().doesNotContain(address);
        }
    }

    private static String bridgeAddress(Node node) {
        return node.run("sh", "-c", "ip -o -4 address show dev weave | awk '{print $4}'")
                .orFail()
                .output()
                .strip();
    }

    @Thorough
    @Test
    void podsTalkWhileTheApiServerFails() throws IOException {
        try (Lab lab = Lab.open();
                FakeApiServer api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0)) {
            List<Agent> agents = start(lab, api);
            TestPod left = lab.node(1).pod("pod1");
            TestPod right = lab.node(2).pod("pod2");
            left.awaitPing(right, () -> logs(agents));
            ContinuousPing ping = ContinuousPing.start(left, right);

            AtomicInteger failed = new AtomicInteger();
            api.failing(request -> Optional.of(FAULTS.get(failed.getAndIncrement() % FAULTS.size())));
            api.cutWatches();
            Await.until("each fault, twice", LIMIT, () -> logs(agents), () -> failed.get() >= 2 * FAULTS.size());
            Await.pause(LONGER_THAN_AN_ANSWER);
            api.refuse();
            Await.pause(Duration.ofSeconds(10));
            Await.until(
                    "what agents say of it",
                    LIMIT,
                    () -> logs(agents),
                    () -> agents.stream().allMatch(agent -> agent.log().contains("packet forwarding is not affected")));

            ping.endWithoutLoss(() -> logs(agents));
            assertThat(agents).allMatch(Agent::isAlive);
        }
    }

    /** Until Kubernetes was told that all nodes have a network, and the agents say that they are ready. */
    private static List<Agent> start(Lab lab, FakeApiServer api) {
        List<Agent> agents = new ArrayList<>();
        for (int number = 1; number <= NODES; number++) {
            api.putNode(lab.node(number).name(), lab.node(number).address());
        }
        for (int number = 1; number <= NODES; number++) {
            agents.add(Agent.launchInPod(lab.node(number), api.uri().toString()));
        }
        Await.until(
                "condition of every node",
                LIMIT.multipliedBy(2),
                () -> logs(agents),
                () -> IntStream.rangeClosed(1, NODES)
                        .allMatch(number -> api.isNetworkUp(lab.node(number).name())));
        agents.forEach(Agent::awaitReady);
        assertThat(api.patches()).allSatisfy(patch -> assertThat(patch).contains("WeaveIsUp"));
        Await.until(
                "list of all",
                LIMIT,
                () -> api.annotations() + logs(agents),
                () -> IntStream.rangeClosed(1, NODES)
                        .allMatch(number -> String.valueOf(api.annotations())
                                .contains(lab.node(number).peerName())));
        return agents;
    }

    private static boolean isBack(RingReport ring, Node lost) {
        return ring.total() == RingReport.WHOLE && !ring.shares().containsKey(lost.peerName());
    }

    private static String logs(List<Agent> agents) {
        return agents.stream().map(Agent::log).collect(Collectors.joining("\n\n"));
    }
}
