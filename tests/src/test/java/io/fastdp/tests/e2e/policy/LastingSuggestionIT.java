package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import com.google.common.io.Closer;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.policy.manifest.PolicyFile;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.ControllerPods;
import io.fastdp.tests.lab.policy.ListedFlows;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Suggested policies keep fitting while releases, runs, nodes and API servers change, and they allow nothing new between
 * workloads. No server listens, so a refusal shows that a connection has passed.
 */
@AnyConfiguration
@Thorough
class LastingSuggestionIT {
    /** These have no label that outlasts a run. */
    private static final Set<String> UNLABELLED = Set.of("cleanup", "nightly");

    private static final int FIRST_DB_PORT = 7000;
    private static final int INGRESS_PORT = 8080;
    private static final int NODE_PORT = 30_080;
    private static final int API_PORT = 6443;
    private static final int EXPORTER_PORT = 9100;
    private static final Duration DROP_WAIT = Duration.ofSeconds(2);

    private final List<KubernetesNode> nodes = new ArrayList<>();
    private final Map<String, Placed> pods = new LinkedHashMap<>();

    @AutoClose
    private KubernetesNode first;

    private Node client;
    private Node apiServer;

    private record Placed(KubernetesNode node, TestPod pod) {}

    /** A connection from a network namespace. */
    private record Attempt(String from, String address, int port, String description) {
        @Override
        public String toString() {
            return description + " port " + port;
        }
    }

    @Test
    void policiesOutlastReleasesRunsAndNodes() throws IOException {
        first = new KubernetesNode();
        join(first);
        join(new KubernetesNode(first));
        client = first.lab().node(30);
        apiServer = first.lab().node(6);
        release(1);
        assertThat(passing(needed(Set.of()), needed(Set.of()))).containsAll(needed(Set.of()));
        TestPod debug = first.run("debug");
        debug.run("bash", "-c", ": >/dev/tcp/" + pods.get("db").pod().address() + "/22");
        first.delete("debug");

        CommandResult suggestion = policy("suggest", "shop").orFail();
        Path file = Files.writeString(first.lab().directory("flows").resolve("shop.yaml"), suggestion.output());
        System.out.print(suggestion.errors() + suggestion.output());
        assertThat(suggestion
                        .errors()
                        .lines()
                        .map(line ->
                                line.replaceAll("fastdp: warning: (.*?) (is left out|and for|by address).*", "$1")))
                .containsExactlyInAnyOrder(
                        "shop/cleanup",
                        "shop/nightly-1798452581",
                        "shop/debug",
                        "The rules for nodes",
                        "The policy for shop/cart allows " + client.address());
        CommandResult check = policy("check", file.toString());
        assertThat(check.output().lines().filter(line -> line.startsWith("  shop/")))
                .map(line -> line.strip().replaceAll(" .*", ""))
                .containsExactly("shop/cleanup", "shop/nightly-1798452581");
        assertThat(check.output()).endsWith("Verdict: blocked\n");
        apply(file);

        Collections.reverse(nodes);
        release(2);
        assertOnlyRecordedConnectionsPass();

        KubernetesNode replaced = nodes.remove(0);
        join(new KubernetesNode(first));
        KubernetesNode replacement = new KubernetesNode(first);
        deletePods();
        replaced.agent().kill();
        first.lab().unplug(replaced.node());
        first.lab().remove(replaced.node());
        first.api().deleteNode(replaced.node().name());
        join(replacement);
        apiServer = first.lab().node(7);
        release(3);
        assertOnlyRecordedConnectionsPass();
    }

    private void join(KubernetesNode node) {
        node.node().enableForwarding();
        node.launch("FLOWS=1");
        nodes.add(node);
    }

    private CommandResult policy(String... arguments) throws IOException {
        StringBuilder export = new StringBuilder();
        for (KubernetesNode each : nodes) {
            ListedFlows.awaitNamed(each.node(), "--local");
            export.append(
                    each.node().fastdp("flows", "--export", "--local").orFail().output());
        }
        Path history = Files.writeString(first.lab().directory("flows").resolve("export"), export);
        return first.node()
                .fastdp(
                        "policy",
                        arguments[0],
                        arguments[1],
                        "--history=" + history,
                        "--api-servers=" + apiServer.address());
    }

    private void apply(Path file) throws IOException {
        List<Map<String, Object>> policies = PolicyFile.read(file.toString(), InputStream.nullInputStream(), "shop")
                .policies();
        policies.forEach(each -> first.api().put("networkpolicies", KubernetesNode.object(JsonWriter.compact(each))));
        nodes.forEach(each -> each.awaitStatus("Policies: " + policies.size() + ","));
    }

    private void deletePods() throws IOException {
        for (Placed each : pods.values()) {
            each.node().delete(each.pod().toString());
        }
        pods.clear();
    }

    /** Replaces all pods, and spreads the new ones over the nodes in their present order. */
    private void release(int number) throws IOException {
        for (KubernetesNode each : nodes) {
            each.agent().awaitReady();
            each.agent().awaitEstablished("fastdp", nodes.size() - 1);
        }
        deletePods();
        pods.put("db", new Placed(nodes.get(0), nodes.get(0).run("db-" + number)));
        for (String workload : ControllerPods.workloads()) {
            KubernetesNode node = nodes.get(pods.size() % nodes.size());
            Map<String, Object> metadata = ControllerPods.metadata(workload, number);
            Consumer<String> publish = address -> node.api()
                    .put(
                            "pods",
                            KubernetesNode.object(JsonWriter.compact(Map.of(
                                    "metadata",
                                    metadata,
                                    "spec",
                                    Map.of("nodeName", node.node().name()),
                                    "status",
                                    Map.of("phase", "Running", "podIP", address)))));
            publish.accept("");
            TestPod pod = node.attach(metadata.get("name").toString());
            publish.accept(pod.address());
            pods.put(workload, new Placed(node, pod));
        }
        for (KubernetesNode each : nodes) {
            each.node()
                    .run("nft", """
                    add table ip proxy; delete table ip proxy; table ip proxy {
                    chain in { type nat hook prerouting priority -100; tcp dport %d dnat to %s:80; }
                    chain out { type nat hook postrouting priority 99; ct status dnat masquerade; }; }
                    """.formatted(NODE_PORT, pods.get("cart").pod().address()))
                    .orFail();
        }
    }

    private Attempt between(String from, String to, int port) {
        return new Attempt(pods.get(from).pod().toString(), pods.get(to).pod().address(), port, from + " to " + to);
    }

    /**
     * The connections that the application needs. Before there are policies, each kind that involves nodes uses only one: a
     * client on web's own node, a NodePort on another node than cart's, and an exporter on logs' own node.
     */
    private List<Attempt> needed(Set<String> except) {
        List<Attempt> all = new ArrayList<>();
        List<String> workloads = ControllerPods.workloads();
        workloads.stream()
                .filter(each -> !except.contains(each))
                .forEach(each -> all.add(between(each, "db", FIRST_DB_PORT + workloads.indexOf(each))));
        all.add(between("executor", "driver", 7078));
        all.add(new Attempt(
                pods.get("orders").pod().toString(), apiServer.address(), API_PORT, "orders to the API server"));
        for (KubernetesNode each : nodes) {
            Node node = each.node();
            boolean isAll = !except.isEmpty();
            if (isAll || pods.get("web").node().equals(each)) {
                all.add(new Attempt(node.name(), pods.get("web").pod().address(), INGRESS_PORT, node + " to web"));
            }
            if (isAll || !pods.get("cart").node().equals(each)) {
                all.add(new Attempt(client.name(), node.address(), NODE_PORT, "a client to " + node));
            }
            if (isAll || pods.get("logs").node().equals(each)) {
                all.add(new Attempt(
                        pods.get("logs").pod().toString(), node.address(), EXPORTER_PORT, "logs to " + node));
            }
        }
        return all;
    }

    private void assertOnlyRecordedConnectionsPass() throws IOException {
        List<Attempt> needed = needed(UNLABELLED);
        assertThat(passing(needed, needed)).containsExactlyInAnyOrderElementsOf(needed);
        for (String from : Sets.difference(pods.keySet(), Set.of("db"))) {
            List<Attempt> all = new ArrayList<>();
            IntStream.range(0, ControllerPods.workloads().size())
                    .forEach(i -> all.add(between(from, "db", FIRST_DB_PORT + i)));
            all.add(between(from, "db", 22));
            Map.of("web", INGRESS_PORT, "cart", 80, "driver", 7078).forEach((to, port) -> {
                if (!to.equals(from)) {
                    all.add(between(from, to, port));
                }
            });
            all.add(new Attempt(all.get(0).from(), apiServer.address(), API_PORT, from + " to the API server"));
            List<Attempt> expected = all.stream().filter(needed::contains).toList();

            assertThat(passing(all, expected)).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    /** Makes all attempts at once. Returns those that were answered, when the expected ones were and the others have had time. */
    private Set<Attempt> passing(List<Attempt> attempts, List<Attempt> expected) throws IOException {
        Set<Attempt> answered = new HashSet<>();
        try (Closer sockets = Closer.create();
                Selector selector = Selector.open()) {
            for (Attempt each : attempts) {
                SocketChannel channel = sockets.register(first.lab().inside(each.from(), SocketChannel::open));
                channel.configureBlocking(false);
                try {
                    channel.connect(new InetSocketAddress(each.address(), each.port()));
                    channel.register(selector, SelectionKey.OP_CONNECT, each);
                } catch (ConnectException e) {
                    answered.add(each);
                }
            }
            Stopwatch waited = Stopwatch.createStarted();
            while (waited.elapsed()
                            .compareTo(
                                    !answered.containsAll(expected)
                                            ? Lab.COMMAND_LIMIT
                                            : attempts.size() > expected.size() ? DROP_WAIT : Duration.ZERO)
                    < 0) {
                selector.select(
                        key -> {
                            key.cancel();
                            if (isRefused((SocketChannel) key.channel())) {
                                answered.add((Attempt) key.attachment());
                            }
                        },
                        100);
            }
        }
        return answered;
    }

    private static boolean isRefused(SocketChannel channel) {
        return Assertions.catchThrowable(channel::finishConnect) instanceof ConnectException e
                && e.getMessage().contains("refused");
    }
}
