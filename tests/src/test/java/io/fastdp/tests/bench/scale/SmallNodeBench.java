package io.fastdp.tests.bench.scale;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Measures the memory and the wake-ups of an idle agent with one peer, beside the latest release. */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
@Needs(Need.LATEST_RELEASE)
class SmallNodeBench {
    private static final Duration SETTLING = Duration.ofSeconds(70);
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(10);
    private static final int SCRAPES = 6;
    private static final int PODS = 5;

    private enum Setup {
        PLAIN("without options"),
        PASSWORD("with a password", SharedPair.PASSWORD),
        ALL(
                "with all features",
                SharedPair.PASSWORD,
                "--trusted-subnets=172.17.0.0/16",
                "--direct-routing",
                "--ebpf",
                "--multicast-snooping",
                "--nat-traversal",
                "--fixed-range=10.47.0.0/24",
                "--ipalloc-range6=" + Lab.IPV6_RANGE);

        private final String description;
        private final String flags;

        Setup(String description, String... flags) {
            this.description = description;
            this.flags = String.join(" ", flags);
        }
    }

    private record Measured(Setup setup, boolean isRelease, Agent agent) {
        void record(String what, double value, String unit, Map<Setup, Goal> goals) {
            String name = (isRelease ? "latest release, idle " : "idle agent ") + setup.description + ": " + what;
            if (!isRelease && goals.containsKey(setup)) {
                Figures.record(Subject.AGENT, name, value, unit, goals.get(setup));
            } else {
                Figures.record(Subject.AGENT, name, value, unit);
            }
        }
    }

    /** All pairs idle at the same time, because neither figure depends on the others. */
    @Test
    void idleAgents() throws IOException {
        try (Lab lab = Lab.open()) {
            List<Measured> all = new ArrayList<>();
            for (Setup setup : Setup.values()) {
                all.add(new Measured(setup, false, startPair(lab, all.size(), Environment.program(), setup)));
                all.add(new Measured(
                        setup, true, startPair(lab, all.size(), Releases.program(Need.LATEST_RELEASE), setup)));
            }
            Await.pause(SETTLING);

            List<Map<String, Long>> before = new ArrayList<>();
            for (Measured each : all) {
                before.add(each.agent().sleeps());
            }
            long start = System.nanoTime();
            for (int scrape = 0; scrape < SCRAPES; scrape++) {
                all.forEach(each -> List.of("/status", "/metrics").forEach(each.agent()::http));
                Await.pause(SCRAPE_INTERVAL);
            }
            for (int i = 0; i < all.size(); i++) {
                record(all.get(i), before.get(i), (System.nanoTime() - start) / 1e9);
            }
        }
    }

    private static Agent startPair(Lab lab, int pair, Path program, Setup setup) {
        List<Node> nodes = List.of(lab.node(2 * pair + 1), lab.node(2 * pair + 2));
        String[] flags = ("--no-openvswitch " + setup.flags).strip().split(" ");
        nodes.forEach(Node::enableForwarding);
        List<Agent> agents = nodes.stream()
                .map(node -> Agent.launch(program, node, nodes, flags))
                .toList();
        agents.forEach(agent -> agent.awaitEstablished("established", 1));
        for (int pod = 0; pod < PODS; pod++) {
            nodes.get(0).pod("pod" + pair + "-" + pod);
        }
        return agents.get(0);
    }

    private static void record(Measured each, Map<String, Long> before, double seconds) throws IOException {
        long wakeUps = 0;
        long ofCompiler = 0;
        for (Map.Entry<String, Long> thread : each.agent().sleeps().entrySet()) {
            long added = thread.getValue() - before.getOrDefault(thread.getKey(), 0L);
            wakeUps += added;
            ofCompiler += thread.getKey().startsWith("C1 Compiler") ? added : 0;
        }
        each.record("wake-ups of the JIT compiler", ofCompiler / seconds, "per s", Map.of());
        each.record(
                "wake-ups",
                wakeUps / seconds,
                "per s",
                Map.of(Setup.PLAIN, Goal.atMost(12), Setup.ALL, Goal.atMost(25)));
        each.record(
                "anonymous memory",
                Agent.anonymousMebibytes(each.agent().pid()),
                "MiB",
                Map.of(Setup.PASSWORD, Goal.atMost(48)));
        each.record("resident memory", each.agent().resourceUsage().residentMebibytes(), "MiB", Map.of());
    }
}
