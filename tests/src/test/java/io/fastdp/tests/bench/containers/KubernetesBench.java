package io.fastdp.tests.bench.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RingReport;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.PingReport;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Measures three agents in Kubernetes mode against a fake API server. */
@OnKernel(LabKernel.ANY)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesBench {

    private static final int NODES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration LONGER_THAN_AN_ANSWER = Duration.ofSeconds(12);

    private final List<Agent> agents = new ArrayList<>();
    private Lab lab;
    private FakeApiServer api;

    @BeforeAll
    void open() throws IOException {
        lab = Lab.open();
        api = new FakeApiServer(InetAddress.getByName(lab.ownAddress()), 0);
    }

    @AfterAll
    void close() throws IOException {
        if (api != null) {
            api.close();
        }
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    @Order(1)
    void startAndMemory() {
        for (int number = 1; number <= NODES; number++) {
            api.putNode(lab.node(number).name(), lab.node(number).address());
        }
        for (int number = 1; number <= NODES; number++) {
            agents.add(Agent.launchInPod(lab.node(number), api.uri().toString()));
        }
        double told = await("condition of every node", () -> api.patches().size() >= NODES);
        agents.forEach(agent -> agent.awaitEstablished("fastdp", NODES - 1));

        Figures.record(Subject.CLUSTER, "Kubernetes: time until 3 nodes report their network as ready", told, "s");
        double resident = agents.get(0).resourceUsage().residentMebibytes();
        Figures.record(Subject.AGENT, "memory on Kubernetes with 2 peers", resident, "MiB", Goal.atMost(120));
    }

    /** It answers with errors, breaks off, and hangs. */
    @Test
    @Order(2)
    void pingsWhileTheApiServerFails() {
        TestPod left = lab.node(1).pod("pod1");
        TestPod right = lab.node(2).pod("pod2");
        left.awaitPing(right, this::logs);
        RunningCommand ping = left.startPing(right, 3_000, 0.1);
        List<Fault> faults = List.of(Fault.status(500), Fault.status(0), new Fault(500, "", 60_000));
        AtomicInteger failed = new AtomicInteger();

        api.failing(request -> Optional.of(faults.get(failed.getAndIncrement() % faults.size())));
        api.cutWatches();
        await("each fault", () -> failed.get() > faults.size());
        Await.pause(LONGER_THAN_AN_ANSWER);

        PingReport pings = PingReport.interrupt(ping, Lab.COMMAND_LIMIT);
        api.failing(request -> Optional.empty());
        Figures.record(Subject.CLUSTER, "pings lost while the API server fails", pings.lost(), "", Goal.atMost(0));
    }

    @Test
    @Order(3)
    void spaceOfDeletedNode() {
        Node lost = lab.node(NODES);
        assertThat(agents.get(0).ring().shares()).containsKey(lost.peerName());
        agents.get(NODES - 1).kill();
        api.deleteNode(lost.name());

        double taken = await(
                "return of what " + lost + " owned",
                () -> agents.subList(0, NODES - 1).stream()
                        .map(Agent::ring)
                        .allMatch(ring -> ring.total() == RingReport.WHOLE
                                && !ring.shares().containsKey(lost.peerName())));

        Figures.record(
                Subject.CLUSTER,
                "time to reclaim the addresses of a deleted Kubernetes Node",
                taken,
                "s",
                Goal.atMost(60));
    }

    private double await(String what, BooleanSupplier condition) {
        return Await.until(what, PATIENCE, this::logs, condition).toMillis() / 1e3;
    }

    private String logs() {
        return agents.stream().map(Agent::log).collect(Collectors.joining("\n\n"));
    }
}
