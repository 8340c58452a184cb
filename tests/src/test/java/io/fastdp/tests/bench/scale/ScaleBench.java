package io.fastdp.tests.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.CommandCost;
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
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures clusters of hundreds of nodes: simulated gossip and planning, one real agent among simulated peers, and
 * dozens of real agents.
 */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
@Needs(Need.LATEST_RELEASE)
class ScaleBench {
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    @Test
    @DisabledIfEnvironmentVariable(named = AgentAmongPeers.SELECTION, matches = ".+")
    void gossipOfSimulatedAgents() {
        String size = String.valueOf(Environment.number("FASTDP_E2E_AGENTS", 200));
        // Each of them holds the whole topology.
        simulate("-XX:+UseParallelGC", "-Xmx4g", "gossip", size);
        simulate("-XX:+UseParallelGC", "-Xmx4g", "election", size);
        simulate("-XX:+UseParallelGC", "-Xmx1g", "mixed");
    }

    @Test
    @DisabledIfEnvironmentVariable(named = AgentAmongPeers.SELECTION, matches = ".+")
    void gossipOfMulticastGroups() {
        simulate("-XX:+UseParallelGC", "-Xmx1g", "multicast", "100");
    }

    @Test
    @DisabledIfEnvironmentVariable(named = AgentAmongPeers.SELECTION, matches = ".+")
    void decisionsWithTheCompilerOfAnAgent() {
        simulate("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "decisions");
    }

    private static void simulate(String collector, String option, String... what) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                collector,
                option,
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-cp",
                System.getProperty("java.class.path"),
                ScaleFigures.class.getName()));
        command.addAll(List.of(what));
        RunningCommand.run(PATIENCE, command.toArray(String[]::new)).orFail();
    }

    /** {@link OpenvswitchScaleBench} has the cases that this machine's kernel may not support. */
    static Stream<AgentAmongPeers> clusters() {
        return AgentAmongPeers.selected("sleeve:100,sleeve:1000,sleeve:1000:150,vxlan:10,vxlan:100,vxlan:1000")
                .filter(cluster -> cluster.variant() != AgentAmongPeers.Variant.OPENVSWITCH);
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("clusters")
    void oneAgentAmongSimulatedPeers(AgentAmongPeers cluster) {
        cluster.measure();
    }

    @Test
    @DisabledIfEnvironmentVariable(named = AgentAmongPeers.SELECTION, matches = "(?!sleeve:1000(,|$)).+")
    void connectingBesideTheLatestRelease() {
        new AgentAmongPeers(AgentAmongPeers.Variant.SLEEVE, AgentAmongPeers.LARGE, 100)
                .compareConnecting(Releases.program(Need.LATEST_RELEASE));
    }

    @Test
    @DisabledIfEnvironmentVariable(named = AgentAmongPeers.SELECTION, matches = ".+")
    void vxlanDevicesForSimulatedPeers() {
        int size = 501;
        int pods = 20;
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = new AgentAmongPeers(AgentAmongPeers.Variant.VXLAN, size, pods).launch(node);
            try (SimulatedPeers others =
                    lab.node(2).inside(() -> new SimulatedPeers(node, size, 1, Optional.empty()))) {
                Await.until("a device for each", Duration.ofMinutes(3), agent::log, () -> {
                    Await.pause(Duration.ofSeconds(2));
                    return entries(node) == size - 1;
                });
                String what = "VXLAN devices for 500 peers: ";
                Await.pause(Duration.ofSeconds(15));

                others.addPodsToEach(pods);
                Duration added = Await.until(
                        "all pods", Lab.COMMAND_LIMIT, agent::log, () -> entries(node) == (size - 1L) * (pods + 1));

                Figures.record(
                        Subject.NODES,
                        what + "time to add 10 000 remote pods",
                        added.toMillis() / 1e3,
                        "s",
                        Goal.atMost(2));
                assertThat(agent.connections().lines().filter(line -> line.contains("established fastdp")))
                        .hasSize(size - 1);
            }
        }
    }

    /** Containers that the bridge knows behind VXLAN devices. */
    private static long entries(Node node) {
        return node.forwardingEntries().stream()
                .filter(way -> way.contains(" master weave static"))
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 40})
    @DisabledIfEnvironmentVariable(named = AgentAmongPeers.SELECTION, matches = ".+")
    void realAgentsStartAtOnce(int size) {
        try (Lab lab = Lab.open()) {
            List<Node> nodes =
                    IntStream.rangeClosed(1, size).mapToObj(lab::node).toList();
            long start = System.nanoTime();
            List<Agent> agents = nodes.stream()
                    .map(node -> node.launch(nodes, "--no-fastdp", "--ipalloc-init=consensus=" + size))
                    .toList();
            // By their logs: questions would take processor time of the agents.
            while (!agents.stream().allMatch(agent -> established(agent) == size - 1)) {
                assertThat(Duration.ofNanos(System.nanoTime() - start))
                        .as("time until all are connected")
                        .isLessThan(PATIENCE);
                Await.pause(Duration.ofSeconds(1));
            }
            String what = size + " real agents start at once: ";
            Figures.record(
                    Subject.NODES,
                    what + "time until all are connected",
                    (System.nanoTime() - start) / 1e9,
                    "s",
                    Goal.atMost(300));
            Figures.record(
                    Subject.NODES,
                    what + "CPU time per agent until all are connected",
                    agents.stream()
                            .mapToDouble(CommandCost::cpuSeconds)
                            .average()
                            .orElseThrow(),
                    "s",
                    Goal.atMost(6.5));
            Await.pause(Duration.ofSeconds(45));
            Figures.record(
                    Subject.NODES,
                    what + "memory per agent",
                    agents.stream()
                            .mapToDouble(agent -> agent.resourceUsage().residentMebibytes())
                            .average()
                            .orElseThrow(),
                    "MiB");
            Figures.record(
                    Subject.NODES,
                    what + "timeouts",
                    (double) agents.stream()
                            .flatMap(agent -> found(agent, "(i/o timeout|timed out)"))
                            .count(),
                    "");
            Figures.record(
                    Subject.NODES,
                    what + "smallest path MTU",
                    agents.stream()
                            .flatMap(agent -> found(agent, "Effective MTU verified at (\\d+)"))
                            .mapToInt(Integer::parseInt)
                            .min()
                            .orElseThrow(),
                    "",
                    Goal.atLeast(1400));
        }
    }

    private static long established(Agent agent) {
        return found(agent, "\\|([^]]*)]: connection fully established")
                .distinct()
                .count();
    }

    private static Stream<String> found(Agent agent, String pattern) {
        return Pattern.compile(pattern).matcher(agent.log()).results().map(match -> match.group(1));
    }
}
