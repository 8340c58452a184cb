package io.fastdp.tests.bench.scale;

import com.google.common.collect.Maps;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.scale.GroupGossipScenario;
import io.fastdp.tests.scale.PlannerSimulation;
import io.fastdp.tests.scale.SimulatedAgents;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs one measurement of {@link ScaleBench} in its own process: {@code gossip SIZE}, {@code election SIZE}, {@code
 * mixed}, {@code multicast SIZE} or {@code decisions}.
 */
final class ScaleFigures {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final int ROUNDS = 21;

    private ScaleFigures() {}

    public static void main(String[] arguments) {
        switch (arguments[0]) {
            case "gossip" -> gossip(Integer.parseInt(arguments[1]));
            case "election" -> election(Integer.parseInt(arguments[1]));
            case "mixed" -> mixed();
            case "multicast" -> multicast(Integer.parseInt(arguments[1]));
            default -> decisions();
        }
    }

    private static void gossip(int size) {
        String agents = size + " simulated agents";
        SimulatedAgents cluster = SimulatedAgents.withRing(1, size, Set.of());
        agreed(agents + " start at once", cluster);
        sent(agents + " start at once", cluster.takeSent(), 2000);

        idleMinute(agents + ", one idle minute", cluster);

        cluster.restart(size / 2);
        change(agents + ", one restarts", cluster, size / 2);
        cluster.join();
        change(agents + ", one joins", cluster, size + 1);
    }

    private static void election(int size) {
        String what = size + " simulated agents of a new cluster: ";
        SimulatedAgents cluster = SimulatedAgents.electing(1, size, Set.of());
        Figures.record(
                Subject.NODES,
                what + "time until all have an address",
                cluster.untilAgreed().toMillis() / 1e3,
                "s");
        Figures.record(Subject.NODES, what + "data sent per agent, mean", mean(cluster.takeSent()) / 1e3, "kB");
    }

    private static void multicast(int size) {
        String what = size + " simulated agents with " + GroupGossipScenario.GROUPS + " groups";
        GroupGossipScenario scenario = new GroupGossipScenario(1, size);
        SimulatedAgents snooping = scenario.cluster();
        SimulatedAgents plain = SimulatedAgents.withRing(1, size, Set.of());
        idleMinute(what + ", one idle minute", snooping);
        idleMinute(what + ", one idle minute without snooping", plain);
        sent(what + ", one join", scenario.join(), 1);

        snooping.restart(size / 2);
        snooping.untilAgreed();
        snooping.pass(Duration.ofSeconds(20));
        Figures.record(
                Subject.NODES,
                what + ", one restarts: data sent per agent for groups, mean",
                mean(snooping.takeSentForMulticast()) / 1e3,
                "kB");
    }

    private static void idleMinute(String what, SimulatedAgents cluster) {
        cluster.pass(MINUTE.multipliedBy(3));
        cluster.takeSent();
        cluster.pass(MINUTE);
        sent(what, cluster.takeSent(), 10);
    }

    private static void change(String what, SimulatedAgents cluster, int changed) {
        agreed(what, cluster);
        cluster.pass(Duration.ofSeconds(20));
        sent(what, Maps.filterKeys(cluster.takeSent(), number -> number != changed), 60);
    }

    private static void agreed(String what, SimulatedAgents cluster) {
        Figures.record(
                Subject.NODES,
                what + ": time until all agree",
                cluster.untilAgreed().toMillis() / 1e3,
                "s",
                Goal.atMost(5));
    }

    private static void sent(String what, Map<Integer, Long> sent, double goal) {
        Figures.record(Subject.NODES, what + ": data sent per agent, mean", mean(sent) / 1e3, "kB", Goal.atMost(goal));
        Figures.record(
                Subject.NODES, what + ": data sent per agent, maximum", Collections.max(sent.values()) / 1e3, "kB");
    }

    private static double mean(Map<Integer, Long> sent) {
        return sent.values().stream().mapToLong(octets -> octets).average().orElseThrow();
    }

    private static void mixed() {
        Set<Integer> five = Set.of(1, 2, 3, 4, 5);
        double[] mixed = sentBy(five, five);
        double[] alike = sentBy(five, IntStream.rangeClosed(1, 30).boxed().collect(Collectors.toSet()));
        String what = "5 of 30 agents gossip full states: their data relative to a cluster where all do, ";
        Figures.record(Subject.NODES, what + "one idle minute", 100 * mixed[0] / alike[0], "%", Goal.atMost(100));
        Figures.record(Subject.NODES, what + "one restarts", 100 * mixed[1] / alike[1], "%", Goal.atMost(100));
    }

    /** In a quiet minute, and in half a minute with a restart. */
    private static double[] sentBy(Set<Integer> counted, Set<Integer> withoutFeature) {
        SimulatedAgents cluster = SimulatedAgents.withRing(1, 30, withoutFeature);
        cluster.pass(MINUTE.multipliedBy(3).plusSeconds(1));
        cluster.takeSent();
        cluster.pass(MINUTE);
        double quiet = mean(Maps.filterKeys(cluster.takeSent(), counted::contains));
        cluster.restart(15);
        cluster.pass(Duration.ofSeconds(25));
        return new double[] {quiet, mean(Maps.filterKeys(cluster.takeSent(), counted::contains))};
    }

    private static void decisions() {
        PlannerSimulation beating = new PlannerSimulation(401, 1);
        for (boolean inUse : List.of(true, false)) {
            beating.pass(Duration.ofSeconds(20), inUse);
            Figures.record(
                    Subject.NODES,
                    "monitoring 400 paths that are " + (inUse ? "in use" : "idle") + ": CPU time per second",
                    PlannerSimulation.seconds(() -> beating.pass(MINUTE, inUse)) / MINUTE.toSeconds(),
                    "s",
                    Goal.atMost(inUse ? 0.3 : 0.03));
        }
        PlannerSimulation agent = new PlannerSimulation(500, 100);
        String what = "500 nodes with 100 pods each: time to plan flows for ";
        Figures.record(
                Subject.NODES,
                what + "a new topology",
                median(round -> {
                    var _ = round % 2 == 0 ? agent.seeRestartOf(250) : agent.seeFullMesh();
                }),
                "s",
                Goal.atMost(0.2));
        Figures.record(
                Subject.NODES,
                what + "a new pod",
                median(round -> agent.receiveEndpoints(2 + round, 101)),
                "s",
                Goal.atMost(0.02));
    }

    private static double median(IntConsumer work) {
        return IntStream.range(0, ROUNDS)
                .mapToDouble(round -> PlannerSimulation.seconds(() -> work.accept(round)))
                .sorted()
                .toArray()[ROUNDS / 2];
    }
}
