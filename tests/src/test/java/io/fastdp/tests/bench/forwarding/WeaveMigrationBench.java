package io.fastdp.tests.bench.forwarding;

import com.google.common.collect.ImmutableMap;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.PingReport;
import io.fastdp.tests.lab.weave.WeaveRouter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures the outage when one of three nodes migrates from Weave Net ({@code FASTDP_E2E_ORIGINAL}) and back. */
@Needs(Need.LATEST_RELEASE)
class WeaveMigrationBench {
    private static final int ROUNDS = 3;
    private static final double PING_INTERVAL = 0.05;
    /** After the connections are there again: Weave Net needs some seconds more until all flows are. */
    private static final Duration CALM = Duration.ofSeconds(8);

    @ParameterizedTest
    @ValueSource(strings = {"without a password", "with a password"})
    void silenceOfPods(String mode) {
        List<String> more = mode.equals("without a password") ? List.of() : List.of("--password=of this bench");
        try (Lab lab = Lab.open()) {
            List<Node> nodes = List.of(lab.node(1), lab.node(2), lab.node(3));
            List<Agent> agents = new ArrayList<>();
            nodes.forEach(node -> agents.add(WeaveRouter.launch(node, nodes, more)));
            agents.forEach(agent -> agent.awaitEstablished("established", 2));
            List<TestPod> pods = new ArrayList<>();
            for (int i = 0; i < nodes.size(); i++) {
                pods.add(plug(nodes.get(i), agents.get(i)));
            }
            pods.get(0).awaitPing(pods.get(1), agents.get(0)::log);

            Map<String, List<Double>> silences = new TreeMap<>();
            Map<String, Path> programs = ImmutableMap.of(
                    "fastdp", Environment.program(), "the latest release", Releases.program(Need.LATEST_RELEASE));
            Node node = nodes.get(0);
            Agent agent = agents.get(0);
            for (int round = 0; round < ROUNDS; round++) {
                agent = change(
                        silences,
                        "restart of Weave Net",
                        pods,
                        agent::stop,
                        () -> WeaveRouter.launch(node, nodes, more));
                for (Map.Entry<String, Path> program : programs.entrySet()) {
                    agent = change(
                            silences,
                            "migration from Weave Net to " + program.getKey(),
                            pods,
                            agent::stop,
                            () -> Agent.launch(program.getValue(), node, nodes, more.toArray(String[]::new)));
                    agent = change(
                            silences,
                            "migration from " + program.getKey() + " to Weave Net",
                            pods,
                            () -> node.program("hand-back").orFail(),
                            () -> WeaveRouter.launch(node, nodes, more));
                }
            }

            double restart = Math.round(10 * median(silences.get("restart of Weave Net"))) / 10.0;
            silences.forEach((what, seconds) -> Figures.record(
                    Subject.CHANGES, what + ", " + mode + ": outage", median(seconds), "s", Goal.atMost(restart)));
        }
    }

    private interface Start {
        Agent next();
    }

    private static Agent change(
            Map<String, List<Double>> silences, String what, List<TestPod> pods, Runnable end, Start start) {
        List<RunningCommand> pings = new ArrayList<>();
        pods.subList(1, pods.size()).forEach(pod -> {
            pings.add(pods.get(0).startPing(pod, 100_000, PING_INTERVAL));
            pings.add(pod.startPing(pods.get(0), 100_000, PING_INTERVAL));
        });
        Await.pause(Duration.ofSeconds(2));

        end.run();
        Agent next = start.next();
        next.awaitEstablished("established", 2);
        Await.pause(CALM);

        double longest = pings.stream()
                .map(ping -> PingReport.interrupt(ping, Lab.COMMAND_LIMIT))
                .mapToDouble(PingReport::longestGapSeconds)
                .max()
                .orElseThrow();
        silences.computeIfAbsent(what, key -> new ArrayList<>()).add(longest);
        return next;
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    /** As Weave Net's plugin does it. */
    private static TestPod plug(Node node, Agent agent) {
        String name = "pod-" + node.name();
        TestPod pod =
                TestPod.create(node.lab(), name, "10.32.0." + node.address().replaceAll(".*\\.", "") + "/12");
        String link = "vethwepl" + node.name();
        Path pods = pod.namespace();
        node.run(
                        "ip",
                        "link",
                        "add",
                        link,
                        "mtu",
                        "1376",
                        "type",
                        "veth",
                        "peer",
                        "name",
                        "ethwe",
                        "netns",
                        pods.toString())
                .orFail();
        node.run("ip", "link", "set", link, "master", "weave", "up").orFail();
        pod.run("ip", "link", "set", "ethwe", "mtu", "1376", "up").orFail();
        pod.run("ip", "address", "add", pod.cidr(), "dev", "ethwe").orFail();
        agent.request("PUT", "/ip/" + name + "/" + pod.cidr()).orFail();
        return pod;
    }
}
