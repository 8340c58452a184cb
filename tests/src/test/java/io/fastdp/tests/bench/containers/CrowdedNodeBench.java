package io.fastdp.tests.bench.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares the CPU time of an agent with 1000 pods with that of one with 110, the default limit of Kubernetes. */
@OnKernel(LabKernel.ANY)
class CrowdedNodeBench {
    private static final String CONFIG = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"weave-net\"}";
    private static final int USUAL = 110;
    private static final int CROWDED = 1000;
    private static final int CALLS = 40;

    /** Long enough that the agent finishes the background work of one call before the next, and cannot batch it. */
    private static final Duration PAUSE = Duration.ofMillis(150);

    /** The source guard moves to a new pod's port after 30 s. */
    private static final Duration SETTLING = Duration.ofSeconds(35);

    private static final Duration IDLE = Duration.ofSeconds(60);

    private final Map<Integer, String> results = new HashMap<>();
    private Lab lab;
    private Agent agent;
    private Path socket;

    @Test
    void costsOfManyPods() throws IOException {
        try (Lab opened = Lab.open()) {
            lab = opened;
            Node node = lab.node(1);
            socket = lab.directory(node.name()).resolve("cni.sock");
            agent = node.launch(List.of(node), "--ipalloc-init=consensus=1", "--cni-socket=" + socket);
            agent.awaitReady();

            grow(0, USUAL);
            for (int i = 0; i < 300; i++) { // so that the first figures do not include the JIT compiler's work
                call("CHECK", 0);
                call("DEL", 0);
                call("ADD", 0);
            }
            CpuCosts usual = measure(USUAL);
            grow(USUAL, CROWDED);
            CpuCosts crowded = measure(CROWDED);
            crowded.recordRelativeTo(usual, Map.of("CNI ADD", Goal.atMost(2)));

            Await.pause(SETTLING);
            Duration before = agent.cpuTime();
            Await.pause(IDLE);
            Figures.record(
                    Subject.CONTAINERS,
                    "1000 pods: idle use of one CPU",
                    100.0 * agent.cpuTime().minus(before).toMillis() / IDLE.toMillis(),
                    "%",
                    Goal.atMost(2));
        }
    }

    private void grow(int from, int to) throws IOException {
        for (int pod = from; pod < to; pod++) {
            lab.addNamespace("pod" + pod);
            call("ADD", pod);
        }
    }

    private CpuCosts measure(int pods) throws IOException {
        Await.pause(SETTLING);
        CpuCosts costs = new CpuCosts(agent, pods + " pods");
        for (String command : List.of("DEL", "ADD", "CHECK")) {
            costs.measure("CNI " + command, CALLS, i -> {
                call(command, i * pods / CALLS);
                Await.pause(PAUSE);
            });
        }
        for (String page : List.of("/status", "/metrics", "/report", "/ip")) {
            costs.measure("GET " + page, CALLS, i -> agent.http(page).orFail());
        }
        costs.measure("fastdp ps", 5, i -> lab.nodes().get(0).fastdp("ps").orFail());
        return costs;
    }

    private void call(String command, int pod) throws IOException {
        Map<String, String> variables = Map.of(
                "CNI_COMMAND",
                command,
                "CNI_CONTAINERID",
                "%016x".formatted((pod + 1) * 0x9e3779b97f4a7c15L).repeat(4),
                "CNI_NETNS",
                "/run/netns/pod" + pod,
                "CNI_ARGS",
                "K8S_POD_NAMESPACE=shop;K8S_POD_NAME=pod" + pod,
                "CNI_PATH",
                "/opt/cni/bin",
                "CNI_IFNAME",
                "eth0");
        String config =
                command.equals("CHECK") ? CONFIG.replace("}", ",\"prevResult\":" + results.get(pod) + "}") : CONFIG;
        Plugin.Answer answer = new Plugin(List.of(), variables).ask(socket, config);
        assertThat(answer.status()).as(answer.toString()).isZero();
        if (command.equals("ADD")) {
            results.put(pod, answer.output());
        }
    }
}
