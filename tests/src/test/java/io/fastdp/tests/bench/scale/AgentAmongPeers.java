package io.fastdp.tests.bench.scale;

import static io.fastdp.tests.bench.CommandCost.cpuSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the CPU time, memory and response times of one real agent whose {@link SimulatedPeers} have the same number of pods each.
 *
 * @param nodes the size of the cluster, including the real agent
 */
record AgentAmongPeers(Variant variant, int nodes, int pods) {
    /** Selects cases, such as {@code vxlan:500,sleeve:1000:150}. The second number is that of pods per node. */
    static final String SELECTION = "FASTDP_E2E_SCALE";

    private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(10);

    /** Among 1000 nodes, the start is followed by two audits 40 s apart, and by saving the address owners after 100 s. */
    private static final Duration SETTLING = Duration.ofSeconds(110);

    private static final Duration BETWEEN_PODS = Duration.ofMillis(200);
    private static final int PODS = 100;
    private static final int NEW_PODS = 100;

    static final Ipv6Range IPV6 = new Ipv6Range(IpPrefix.parse(Lab.IPV6_RANGE), false, true);

    /** The size for which the project has set goals. */
    static final int LARGE = 1000;

    /** The agent's data path. */
    enum Variant {
        SLEEVE("over sleeve", "sleeve", "--no-fastdp"),
        VXLAN("on VXLAN devices", "fastdp", "--no-openvswitch"),
        OPENVSWITCH("on openvswitch", "fastdp");

        private final String description;
        private final String overlay;
        private final String flags;

        Variant(String description, String overlay, String... flags) {
            this.description = description;
            this.overlay = overlay;
            this.flags = String.join(" ", flags);
        }
    }

    /** Returns the cases that {@link #SELECTION} names, or else the given ones. */
    static Stream<AgentAmongPeers> selected(String otherwise) {
        String chosen = System.getenv().getOrDefault(SELECTION, "");
        return Stream.of((chosen.isEmpty() ? otherwise : chosen).split(",")).map(AgentAmongPeers::parse);
    }

    private static AgentAmongPeers parse(String text) {
        assertThat(text).as(SELECTION).matches("(sleeve|vxlan|openvswitch)(:\\d+){1,2}");
        String[] parts = text.split(":", 3);
        return new AgentAmongPeers(
                Variant.valueOf(parts[0].toUpperCase(Locale.ROOT)),
                Integer.parseInt(parts[1]),
                parts.length > 2 ? Integer.parseInt(parts[2]) : PODS);
    }

    /** Records all figures, and returns the share of one CPU that the idle agent uses. */
    double measure() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = launch(node);
            try (SimulatedPeers others =
                    lab.node(2).inside(() -> new SimulatedPeers(node, nodes, pods, Optional.of(IPV6)))) {
                awaitPods(agent);
                record("CPU time until all pods are known", cpuSeconds(agent), "s");
                Await.pause(SETTLING);

                double idleShare = measureIdle(agent, others);
                measureNewPods(agent, others, idleShare);
                record(
                        "memory",
                        agent.resourceUsage().residentMebibytes(),
                        "MiB",
                        variant == Variant.OPENVSWITCH ? 210 : 180);
                record("live heap", agent.liveMebibytes(), "MiB");
                record("threads", agent.resourceUsage().threads(), "");
                assertAllEstablished(agent, "before the requests");
                measurePages(node, agent);
                record("memory just after these requests", agent.resourceUsage().residentMebibytes(), "MiB");
                record("live heap just after these requests", agent.liveMebibytes(), "MiB");

                assertAllEstablished(agent, "after the requests");
                assertThat(agent.http("/status").output()).doesNotContain("is full");
                assertThat(neighbours(node)).isEqualTo((nodes - 1) * pods + NEW_PODS);
                record(
                        "source guard in force",
                        agent.http("/metrics").output().contains("fastdp_source_guard_active 1") ? 1 : 0,
                        "");
                return idleShare;
            }
        }
    }

    /** Records the CPU time until all peers are connected, relative to that of the latest release. */
    void compareConnecting(Path release) {
        double before = secondsToConnect(release);
        double now = secondsToConnect(Environment.program());
        record("CPU time until all peers are connected, latest release", before, "s");
        record("CPU time until all peers are connected", now, "s");
        record("CPU time until all peers are connected, relative to the latest release", now / before, "", 1.1);
    }

    private double secondsToConnect(Path program) {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = launch(node, program);
            SimulatedPeers others = lab.node(2).inside(() -> new SimulatedPeers(node, nodes, pods, Optional.of(IPV6)));
            try (others) {
                Await.until("all connections", SETUP_TIMEOUT, agent::connections, () -> {
                    Await.pause(Duration.ofSeconds(2));
                    return established(agent) == nodes - 1;
                });
                return cpuSeconds(agent);
            }
        }
    }

    /** The value of {@code --ipalloc-init} that gives each node an equal part of the address range. */
    String seeds() {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> PeerName.of(number).toString())
                .collect(Collectors.joining(",", "seed=", ""));
    }

    Agent launch(Node node) {
        return launch(node, Environment.program());
    }

    private Agent launch(Node node, Path program) {
        List<String> flags = new ArrayList<>(
                List.of("--no-discovery", "--ipalloc-init=" + seeds(), "--ipalloc-range6=" + Lab.IPV6_RANGE));
        Stream.of(variant.flags.split(" ")).filter(flag -> !flag.isEmpty()).forEach(flags::add);
        if (program.equals(Environment.program())) { // The latest release admits every host.
            flags.add("--admit=" + node.lab().node(2).address());
        }
        Agent agent = Agent.launch(program, node, List.of(), flags.toArray(String[]::new));
        agent.awaitAnswer();
        Await.until(
                "the agent's mesh",
                SETUP_TIMEOUT,
                agent::log,
                () -> agent.http("/report").output().contains("ShortID"));
        return agent;
    }

    /** Polls rarely, because the requests count as the agent's CPU time. */
    void awaitPods(Agent agent) {
        int all = (nodes - 1) * pods;
        Await.until("all pods and connections", SETUP_TIMEOUT, agent::connections, () -> {
            Await.pause(Duration.ofSeconds(2));
            return agent.http("/metrics").output().contains("fastdp_endpoints{where=\"remote\"} " + all + ".0")
                    && established(agent) == nodes - 1;
        });
    }

    private long established(Agent agent) {
        return agent.connections()
                .lines()
                .filter(line -> line.matches(".*established +" + variant.overlay + ".*"))
                .count();
    }

    private void assertAllEstablished(Agent agent, String when) {
        assertThat(established(agent))
                .as(() -> "connections " + when + ":\n" + agent.connections() + "\n" + agent.log())
                .isEqualTo(nodes - 1);
    }

    private static long neighbours(Node node) {
        return node.run("ip", "-4", "neighbour", "show", "nud", "permanent")
                .orFail()
                .output()
                .lines()
                .count();
    }

    /** Returns the share of one CPU that the idle agent uses. */
    private double measureIdle(Agent agent, SimulatedPeers others) {
        int seconds = Environment.number("FASTDP_E2E_IDLE_SECONDS", 60);
        others.emptyReports.takePercent();
        others.alignedPackets.takePercent();
        double before = cpuSeconds(agent);
        Await.pause(Duration.ofSeconds(seconds));
        double share = (cpuSeconds(agent) - before) / seconds;
        record("CPU use when idle", share * 100, "%", 3);
        record("heartbeats and probes sent on whole seconds", others.alignedPackets.takePercent(), "%");
        if (variant.overlay.equals("fastdp")) {
            record("heartbeats that were counted late", others.emptyReports.takePercent(), "%");
        }
        return share;
    }

    private void measureNewPods(Agent agent, SimulatedPeers others, double idleShare) {
        double before = cpuSeconds(agent);
        long start = System.nanoTime();
        for (int pod = 0; pod < NEW_PODS; pod++) {
            others.addPod(2 + pod % (nodes - 1));
            Await.pause(BETWEEN_PODS);
        }
        double idle = idleShare * (System.nanoTime() - start) / 1e9;
        record("CPU time per new pod on another node", (cpuSeconds(agent) - before - idle) * 1e3 / NEW_PODS, "ms");
    }

    private void measurePages(Node node, Agent agent) {
        // In user-mode Linux, the full report of a thousand nodes takes longer than a command may.
        if (variant != Variant.OPENVSWITCH || nodes < LARGE) {
            double before = cpuSeconds(agent);
            record("GET /report", responseSeconds(node, "/report"), "s");
            record("CPU time for GET /report", cpuSeconds(agent) - before, "s");
        }
        String program = Environment.program().toString();
        record("fastdp status", seconds(() -> node.run(program, "status").orFail()), "s", 2);
        long start = System.nanoTime();
        String findings = node.run(program, "doctor").output();
        record("fastdp doctor", (System.nanoTime() - start) / 1e9, "s", 10);
        // The doctor ends after ten seconds in any case, so its time alone says little.
        System.out.println(findings);
        record("fastdp doctor has left parts unread", findings.contains("timed out") ? 1 : 0, "", 0);
        // The web page comes last, because it starts the doctor's checks, which go on after the response.
        for (String page : List.of("/status", "/metrics", "/status/peers", "/status/page")) {
            record("GET " + page, responseSeconds(node, page), "s");
        }
    }

    private static double seconds(Runnable command) {
        long start = System.nanoTime();
        command.run();
        return (System.nanoTime() - start) / 1e9;
    }

    private static double responseSeconds(Node node, String page) {
        return Double.parseDouble(
                node.run("curl", "-fsS", "-o", "/dev/null", "-w", "%{time_total}", "http://127.0.0.1:6784" + page)
                        .orFail()
                        .output());
    }

    private void record(String what, double measured, String unit) {
        Figures.record(Subject.NODES, this + ": " + what, measured, unit);
    }

    private void record(String what, double measured, String unit, double goalWhenLarge) {
        if (nodes == LARGE && pods == PODS) {
            Figures.record(Subject.NODES, this + ": " + what, measured, unit, Goal.atMost(goalWhenLarge));
        } else {
            record(what, measured, unit);
        }
    }

    @Override
    public String toString() {
        return nodes + " nodes with " + pods + " dual-stack pods each, " + variant.description;
    }
}
