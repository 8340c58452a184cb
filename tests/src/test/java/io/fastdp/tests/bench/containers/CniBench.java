package io.fastdp.tests.bench.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.cni.Plugin;
import io.fastdp.tests.cni.Plugin.Answer;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.kubernetes.CniLoad;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Measures the latency of CNI calls as a container runtime sees it. */
@OnKernel(LabKernel.ANY)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CniBench {

    private static final String CONFIG = "{\"cniVersion\":\"1.0.0\",\"name\":\"weave\",\"type\":\"weave-net\"}";
    private static final Pattern ADDRESS = Pattern.compile("\"address\":\"([0-9./]+)\"");
    private static final int AT_ONCE = 8;
    private static final int ROUNDS = Environment.number("FASTDP_CNI_CALLS", 160) / AT_ONCE;

    private Lab lab;
    private Agent agent;
    private Path socket;
    private Plugin plugin;

    @BeforeAll
    void start() {
        lab = Lab.open();
        Node node = lab.node(1);
        socket = lab.directory(node.name()).resolve("cni.sock");
        agent = node.launch(List.of(node), "--ipalloc-init=consensus=1", "--cni-socket=" + socket);
        agent.awaitReady();
        Path directory = lab.directory("cni");
        node.program("setup-cni", "--plugin-dir=" + directory, "--conf-dir=" + directory)
                .orFail();
        plugin = new Plugin(
                List.of(directory.resolve("weave-net").toString()),
                Map.of(
                        "CNI_PATH", directory.toString(),
                        "CNI_IFNAME", "eth0",
                        "FASTDP_CNI_SOCKET", socket.toString()));
        for (int i = 0; i < AT_ONCE; i++) {
            lab.addNamespace("pod" + i);
        }
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    /** As the agent measures them, from the first on, beside the processes that call; a tenth of those is killed. */
    @Test
    @Order(1)
    void addsByThePlugin() throws Exception {
        CniLoad load = load();

        atOnce((ofPod, random) -> load.run(ofPod, random, ROUNDS));

        String metrics = agent.http("/metrics").orFail().output();
        double all = waits(metrics, "+Inf");
        assertThat(all).isGreaterThan(ROUNDS);
        record(
                "CNI ADD, 8 at once: calls done within 30 ms",
                100 * waits(metrics, "0.03") / all,
                "%",
                Goal.atLeast(50));
        record(
                "CNI ADD, 8 at once: calls done within 150 ms",
                100 * waits(metrics, "0.15") / all,
                "%",
                Goal.atLeast(99));
    }

    @Test
    @Order(2)
    void addsWithoutProcesses() throws Exception {
        CniLoad load = load();

        atOnce((ofPod, random) -> load.ask(ofPod, random, ROUNDS));

        record("CNI ADD without a plugin process: median", load.milliseconds(0.5), "ms", Goal.atMost(30));
        record("CNI ADD without a plugin process: 99th percentile", load.milliseconds(0.99), "ms", Goal.atMost(150));
    }

    /** Last: the agent is killed. */
    @Test
    @Order(3)
    void refusalWithoutAgent() throws Exception {
        agent.kill();
        Plugin ofPod = of(0).with("CNI_CONTAINERID", "0".repeat(64)).with("CNI_COMMAND", "ADD");

        Answer refused = ofPod.call(CONFIG);

        assertThat(refused.output()).contains("Connection refused; try again later");
        record("CNI ADD without an agent: time until it fails", seconds(refused), "s", Goal.below(1));
        Files.delete(socket);
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                SocketChannel one = SocketChannel.open(StandardProtocolFamily.UNIX);
                SocketChannel other = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            UnixDomainSocketAddress address = UnixDomainSocketAddress.of(socket);
            listener.bind(address, 1);
            one.connect(address);
            other.connect(address);

            Answer unanswered = ofPod.call(CONFIG);

            assertThat(unanswered.output()).contains("it does not accept the connection");
            record(
                    "CNI ADD with an unresponsive agent: time until it fails",
                    seconds(unanswered),
                    "s",
                    Goal.atMost(1.5));
        }
    }

    private static void record(String what, double measured, String unit, Goal goal) {
        Figures.record(Subject.CONTAINERS, what, measured, unit, goal);
    }

    private static double seconds(Answer answer) {
        return answer.took().toMillis() / 1e3;
    }

    private CniLoad load() {
        return new CniLoad(socket, CONFIG, result -> {
            Matcher address = ADDRESS.matcher(result);
            return address.find() ? address.group(1) : "";
        });
    }

    private interface Calls {
        Void make(Plugin ofPod, Random random) throws IOException, InterruptedException;
    }

    private void atOnce(Calls calls) throws Exception {
        ExecutorService runtime = Executors.newFixedThreadPool(AT_ONCE);
        try {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < AT_ONCE; i++) {
                Plugin ofPod = of(i);
                Random random = new Random(i);
                all.add(runtime.submit(() -> calls.make(ofPod, random)));
            }
            for (Future<?> each : all) {
                each.get();
            }
        } finally {
            runtime.shutdownNow();
        }
    }

    private Plugin of(int pod) {
        return plugin.with("CNI_NETNS", "/run/netns/pod" + pod);
    }

    private static double waits(String metrics, String bound) {
        Matcher bucket = Pattern.compile("fastdp_cni_add_seconds_bucket\\{le=\"" + Pattern.quote(bound) + "\"} (\\d+)")
                .matcher(metrics);
        assertThat(bucket.find()).as(metrics).isTrue();
        return Double.parseDouble(bucket.group(1));
    }
}
