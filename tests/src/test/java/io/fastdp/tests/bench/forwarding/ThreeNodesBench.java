package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.BridgedEndpoints;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.PingReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Measures a full mesh of three nodes: an agent's resource use, and convergence time after a change. */
@MeasuresMemory
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ThreeNodesBench {

    /** Until an agent is weighed. */
    private static final int IDLE_SECONDS = Environment.number("FASTDP_E2E_IDLE_SECONDS", 60);

    private static final int ENDPOINTS = 10_000;
    private static final double PING_INTERVAL = 0.02;

    private Cluster cluster;
    private TestPod one;
    private TestPod two;

    @BeforeAll
    void start() {
        cluster = Cluster.start(3);
        one = cluster.node(1).pod("one", "10.32.1.1/12");
        two = cluster.node(2).pod("two", "10.32.2.1/12");
        cluster.awaitForwardingEntry(one, cluster.node(2));
        cluster.awaitForwardingEntry(two, cluster.node(1));
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void memoryOfAnIdleAgent() {
        Await.pause(Duration.ofSeconds(IDLE_SECONDS));

        double resident = cluster.agent(1).resourceUsage().residentMebibytes();

        String what = "memory with 2 peers after %d s".formatted(IDLE_SECONDS);
        Figures.record(Subject.AGENT, what, resident, "MiB", Goal.atMost(96));
    }

    /** The third node begins anew, so that its agent finds nothing that it made before. */
    @Test
    @Order(2)
    void endAndStart() {
        long term = System.nanoTime();
        cluster.agent(3).stop();
        double stopped = secondsSince(term);
        Path state = cluster.lab().directory(cluster.node(3).name()).resolve("weave");
        cluster.node(3).program("reset", "--force", "--db-prefix=" + state).orFail();

        long bare = System.nanoTime();
        cluster.node(3).program("version").orFail();
        double bareStart = secondsSince(bare);
        long start = System.nanoTime();
        cluster.relaunch(3).awaitEstablished("fastdp", 2);

        Figures.record(
                Subject.AGENT,
                "time from start until connections are established",
                secondsSince(start),
                "s",
                Goal.atMost(4));
        Figures.record(Subject.AGENT, "run time of fastdp version", bareStart, "s");
        Figures.record(Subject.AGENT, "time from SIGTERM to exit", stopped, "s", Goal.atMost(2));
    }

    @Test
    @Order(3)
    void pingAfterLinkFlaps() {
        String port = cluster.node(2).underlayPort();
        List<String> flap = List.of("link set " + port + " down", "link set " + port + " up");
        Lab.ip(Collections.nCopies(100, flap).stream().flatMap(List::stream).toList());
        // A device that was down does not send for up to a second more: that is how often the kernel looks.
        awaitPing(
                "underlay",
                () -> cluster.node(1)
                        .run(
                                "ping",
                                "-n",
                                "-c",
                                "1",
                                "-W",
                                "0.2",
                                cluster.node(2).address()));

        record("time until a pod answers after 100 link flaps", awaitPing("pod", () -> pingOnce(one, two)));
    }

    @Test
    @Order(4)
    void silenceOverKillOfPeer() {
        RunningCommand ping = one.startPing(two, 5_000, PING_INTERVAL);
        Await.pause(Duration.ofSeconds(1));

        cluster.agent(2).kill();
        cluster.relaunch(2).awaitEstablished("fastdp", 2);

        PingReport pings = PingReport.interrupt(ping, Lab.COMMAND_LIMIT);
        Figures.record(
                Subject.CHANGES,
                "outage when a peer's agent is killed",
                pings.lost() * PING_INTERVAL,
                "s",
                Goal.atMost(1));
    }

    @Test
    @Order(5)
    void pingToMovedPod() {
        String mac = two.mac();
        cluster.node(2).detach(two);
        TestPod moved = cluster.node(3).pod("moved", two.cidr());
        if (!moved.mac().equals(mac)) {
            moved.run("ip", "link", "set", moved.device(), "address", mac).orFail();
            moved.run("ping", "-c", "1", "-W", "1", one.address());
        }

        record("time until a pod answers after it moved", awaitPing("pod", () -> pingOnce(one, moved)));
    }

    /** The third agent ends first: it would take the same processor for the same endpoints. */
    @Test
    @Order(6)
    void tenThousandEndpoints() throws IOException {
        cluster.agent(3).stop();
        TestPod crowd = cluster.node(2).pod("crowd", "10.32.2.2/12");
        cluster.awaitForwardingEntry(crowd, cluster.node(1));
        Agent agent = cluster.agent(1);
        double residentBefore = agent.resourceUsage().residentMebibytes();
        long start = System.nanoTime();

        BridgedEndpoints.add(cluster.node(2), 0, ENDPOINTS);

        awaitFlows(ENDPOINTS);
        double taken = secondsSince(start);
        double grown = agent.resourceUsage().residentMebibytes() - residentBefore;
        Figures.record(Subject.ENDPOINTS, "10 000 new endpoints: time until another node has their flows", taken, "s");
        Figures.record(Subject.ENDPOINTS, "10 000 new endpoints: growth of resident memory", grown, "MiB");

        cluster.agent(2).kill();
        BridgedEndpoints.add(cluster.node(2), 1, ENDPOINTS);
        Programmed before = Programmed.by(agent);
        cluster.relaunch(2); // It announces at once all that it finds.
        awaitFlows(2 * ENDPOINTS);
        Await.until( // The agent counts them when all are written.
                "count of flows",
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> Programmed.by(agent).flows() - before.flows() >= ENDPOINTS);
        double rate = Programmed.by(agent).since(before);
        Figures.record(Subject.ENDPOINTS, "10 000 endpoints in one announcement: flows programmed", rate, "/s");
    }

    private void awaitFlows(int wanted) {
        Node node = cluster.node(1);
        Await.until(
                wanted + " flows on " + node,
                Duration.ofMinutes(3),
                () -> String.valueOf(node.counters().flows()),
                () -> node.counters().flows() > wanted);
    }

    private static void record(String what, Duration taken) {
        Figures.record(Subject.CHANGES, what, taken.toMillis() / 1e3, "s", Goal.atMost(1));
    }

    private static CommandResult pingOnce(TestPod from, TestPod to) {
        return from.run("ping", "-n", "-c", "1", "-W", "0.2", to.address());
    }

    private static Duration awaitPing(String what, Supplier<CommandResult> ping) {
        return Await.until(
                "ping to the " + what,
                Lab.COMMAND_LIMIT,
                () -> "no reply",
                () -> ping.get().succeeded());
    }

    private static double secondsSince(long start) {
        return (System.nanoTime() - start) / 1e9;
    }

    /** What an agent has written, and in how many seconds of its own. */
    private record Programmed(double flows, double seconds) {
        static Programmed by(Agent agent) {
            return new Programmed(
                    agent.metric("fastdp_flows_programmed_total"),
                    agent.metric("fastdp_flow_programming_seconds_total"));
        }

        double since(Programmed before) {
            return (flows - before.flows) / (seconds - before.seconds);
        }
    }
}
