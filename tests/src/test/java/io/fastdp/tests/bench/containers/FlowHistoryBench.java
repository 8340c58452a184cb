package io.fastdp.tests.bench.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ContiguousSet;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.flows.FlowRpc;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowHistory;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Tally;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.connection.NettyTransport;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.testing.HandshakeOverlay;
import io.fastdp.mesh.wire.Password;
import io.fastdp.netlink.MacAddress;
import io.fastdp.policy.explain.Port;
import io.fastdp.tests.bench.CommandCost;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.MeasuresMemory;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.policy.ListedFlows;
import io.fastdp.tests.lab.policy.PodSockets;
import io.fastdp.tests.lab.policy.SeededFlows;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures the flow history's accuracy, its size, and a query of many nodes. */
@OnKernel(LabKernel.ANY)
@MeasuresMemory
class FlowHistoryBench {
    private static final int PODS = 100;
    private static final int NODES = 100;
    private static final int WORKLOADS = 1000;

    private static void record(String what, double measured, String unit, Goal goal) {
        Figures.record(Subject.POLICIES, "flow history, " + what, measured, unit, goal);
    }

    /** Each new pod starts at once, so the agents must read their counters in that time. */
    @Test
    void reusedAddresses() throws IOException {
        try (SeededFlows flows = new SeededFlows()) {
            flows.start(SimulatedKubeProxy::iptables);
            for (int round = 0; round < 60; round++) {
                flows.talk();
                flows.replacePod(() -> {});
            }
            Map<String, Long> named = Maps.filterKeys(
                    ListedFlows.of(flows.node(1).node(), "-n", "shop", flows.history()),
                    row -> !row.contains("unknown"));

            assertThat(named)
                    .allSatisfy((row, count) -> assertThat(count)
                            .as(row)
                            .isLessThanOrEqualTo(flows.expected().getOrDefault(row, 0L)));
            record(
                    flows.reusedAddresses() + " addresses reused at once: count of the worst pair",
                    flows.expected().entrySet().stream()
                            .mapToDouble(each -> 100.0 * named.getOrDefault(each.getKey(), 0L) / each.getValue())
                            .min()
                            .orElseThrow(),
                    "%",
                    Goal.atLeast(99));
        }
    }

    /** Two single-node clusters have the same pods. The kernel's table holds only half of the rows, so it is deleted in between. */
    @Test
    void fullHistory() throws IOException {
        try (KubernetesNode plain = new KubernetesNode()) {
            KubernetesNode recording = new KubernetesNode(plain.lab(), 2);
            try {
                runPods(plain, "FLOWS=0");
                List<TestPod> pods = runPods(recording, "FLOWS=1");
                connectAll(plain.lab(), pods, 1000);
                ListedFlows.awaitNamed(recording.node(), "-n", "none");
                recording.node().run("nft", "delete table inet fastdp-flows").orFail();
                ListedFlows.awaitNamed(recording.node(), "-n", "none");
                connectAll(plain.lab(), pods, 2000);
                Await.pause(Duration.ofSeconds(150));

                assertThat(recording.agent().metric("fastdp_flow_history_rows")).isEqualTo(FlowHistory.MAX_ROWS);
                String what = "100 pods and 20 000 rows: ";
                record(
                        what + "additional resident memory",
                        recording.agent().resourceUsage().residentMebibytes()
                                - plain.agent().resourceUsage().residentMebibytes(),
                        "MiB",
                        Goal.atMost(15));
                record(
                        what + "additional heap",
                        recording.agent().liveMebibytes() - plain.agent().liveMebibytes(),
                        "MiB",
                        Goal.atMost(15));
                record(
                        what + "both generations of the file",
                        2
                                * Files.size(plain.lab()
                                        .directory(recording.node().name())
                                        .resolve("weaveflows"))
                                / 1e6,
                        "MB",
                        Goal.atMost(10));
            } finally {
                recording.api().close();
            }
        }
    }

    private static List<TestPod> runPods(KubernetesNode node, String variable) throws IOException {
        node.launch(variable).awaitReady();
        List<TestPod> pods = new ArrayList<>();
        for (int i = 0; i < PODS; i++) {
            pods.add(node.run("app" + i + "-" + node.node()));
        }
        return pods;
    }

    /** Each pod has one peer, because all namespaces share the limit of the kernel's neighbour table. */
    private static void connectAll(Lab lab, List<TestPod> pods, int firstPort) {
        for (TestPod pod : pods) {
            TestPod peer = pods.get(pods.indexOf(pod) ^ 1);
            lab.inside(pod.toString(), () -> {
                for (int port = firstPort; port < firstPort + FlowHistory.MAX_ROWS / PODS / 2; port++) {
                    PodSockets.send(peer.address(), port, new byte[1]);
                }
                return true;
            });
        }
    }

    /** The simulated nodes have real meshes with a password, and share this machine's CPUs with the agent and the command. */
    @ParameterizedTest
    @ValueSource(ints = {1000, FlowHistory.MAX_ROWS})
    void manyNodes(int rows) throws IOException {
        try (Lab lab = Lab.open();
                Closer meshes = Closer.create()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), "--flows", "--password=secret", "--no-discovery", "--no-fastdp");
            agent.awaitAnswer();
            for (int number = 2; number <= NODES; number++) {
                PeerName name = PeerName.of(number);
                NodeHistory history = history(rows, new Random(number));
                meshes.register(lab.node(2).inside(() -> simulate(name, node, history))::close);
            }
            ListedFlows.awaitNamed(node, "-n", "none");
            Await.until(
                    "all nodes",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> node.fastdp("flows", "-n", "none").output().contains("of " + NODES + " nodes"));
            for (String command : List.of("flows -n team7", "flows")) {
                String output = CommandCost.of(node, agent, command.split(" "))
                        .record(
                                Subject.POLICIES,
                                "flow history, 100 nodes with " + rows + " rows each: fastdp " + command,
                                Goal.atMost(rows == FlowHistory.MAX_ROWS && command.equals("flows") ? 9 : 5))
                        .orFail()
                        .output();
                assertThat(output).contains("team7/", "of " + NODES + " nodes");
            }
        }
    }

    private static Mesh simulate(PeerName name, Node agent, NodeHistory history) throws IOException {
        MeshConfig config = MeshConfig.of(new MeshConfig.Identity(
                        name, "node-" + name.value(), PeerUid.of(name.value()), Optional.empty()))
                .withEndpoint(Optional.empty(), 0)
                .withDiscovery(false)
                .withExtraFeatures(Map.of(MeshConfig.COMPARES_STATES, "1"))
                .withSecurity(new MeshConfig.Security(Optional.of(Password.of("secret")), List.of()));
        Mesh mesh =
                Mesh.create(config, NettyTransport.open(), new HandshakeOverlay(Optional.of("sleeve")), event -> {});
        var endpoints = new EndpointGossip(name, EndpointClaims.NONE, InstantSource.system(), claims -> {});
        endpoints.announce(
                mesh.channel(EndpointGossip.CHANNEL, endpoints),
                Map.of(MacAddress.of(name.value()), ImmutableSet.of()));
        PeerRpc.on(mesh, true, Set::of).register(FlowRpc.KIND, new FlowRpc(() -> history, true));
        mesh.start();
        mesh.connect(List.of(agent.address() + ":" + MeshConfig.DEFAULT_PORT), false)
                .toCompletableFuture()
                .join();
        return mesh;
    }

    /** The node has a random part of the cluster's 20 000 flows, among workloads with Helm's usual labels. */
    private static NodeHistory history(int size, Random random) {
        List<FlowEnd> ends = IntStream.range(0, WORKLOADS)
                .mapToObj(i -> FlowEnd.workload(
                        "team" + i / 20,
                        "app" + i,
                        Map.of(
                                "app.kubernetes.io/name",
                                "app" + i,
                                "app.kubernetes.io/instance",
                                "release" + i,
                                "app.kubernetes.io/managed-by",
                                "Helm",
                                "helm.sh/chart",
                                "app-1." + i),
                        List.of()))
                .toList();
        Instant now = Instant.now();
        int first = random.nextInt(FlowHistory.MAX_ROWS - size + 1);
        long seed = random.nextLong();
        // The rows are made on demand, because all nodes share this process's heap.
        List<FlowRow> rows =
                Lists.transform(ContiguousSet.closedOpen(first, first + size).asList(), i -> {
                    SplittableRandom of = new SplittableRandom(seed + i);
                    return new FlowRow(
                            new RecordedFlow(
                                    ends.get(i / 20),
                                    ends.get((i / 20 + i % 20 * 7) % WORKLOADS),
                                    new Port(6, 8000 + i % 20)),
                            false,
                            FlowRow.SeenBy.SENDER,
                            Tally.of(
                                    1 + of.nextInt(100_000),
                                    now.minusSeconds(3600 + of.nextInt(500_000)),
                                    now.minusSeconds(of.nextInt(3600))));
                });
        return new NodeHistory(new NodeHistory.Header(now, now, List.of(), Map.of()), List.of(), rows);
    }
}
