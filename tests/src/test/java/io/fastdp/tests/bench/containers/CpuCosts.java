package io.fastdp.tests.bench.containers;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** The CPU time that all threads of an agent need for each of several operations, at one size of its tables. */
final class CpuCosts {
    /** The kernel reports a process's CPU time in ticks of this length. */
    private static final Duration TICK = Duration.ofMillis(10);

    private final Agent agent;
    private final String size;
    private final Map<String, Double> millis = new LinkedHashMap<>();

    interface Operation {
        void run(int repetition) throws IOException;
    }

    CpuCosts(Agent agent, String size) {
        this.agent = agent;
        this.size = size;
    }

    void measure(String name, int repetitions, Operation operation) throws IOException {
        Duration before = agent.cpuTime();
        for (int i = 0; i < repetitions; i++) {
            operation.run(i);
        }
        double each =
                (double) Math.max(TICK.toMillis(), agent.cpuTime().minus(before).toMillis()) / repetitions;
        millis.put(name, each);
        Figures.record(Subject.CONTAINERS, size + ": CPU time of " + name, each, "ms");
    }

    /** Records the ratios. Operations without a goal list a whole table, or have no stated one. */
    void recordRelativeTo(CpuCosts small, Map<String, Goal> goals) {
        millis.forEach((name, each) -> {
            String what = size + " relative to " + small.size + ": CPU time of " + name;
            double ratio = each / small.millis.get(name);
            if (goals.containsKey(name)) {
                Figures.record(Subject.CONTAINERS, what, ratio, "times", goals.get(name));
            } else {
                Figures.record(Subject.CONTAINERS, what, ratio, "times");
            }
        });
    }
}
