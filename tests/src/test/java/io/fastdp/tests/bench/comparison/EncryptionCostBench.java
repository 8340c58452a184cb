package io.fastdp.tests.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import com.google.common.io.Closer;
import io.fastdp.controller.offload.EspOffload;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Measures the kernel's CPU time on encrypted paths, without that of the cipher. */
@OnKernel(LabKernel.UML_FULL)
@Needs({Need.PROFILER, Need.VPN_PROGRAMS, Need.LATEST_RELEASE})
class EncryptionCostBench {
    private static final String WIREGUARD = "routes over WireGuard";
    private static final String RELEASE = "latest release";
    private static final String PLAIN = "encrypted openvswitch";
    private static final String OFFLOAD = PLAIN + ", ESP offload";
    private static final String BOTH = OFFLOAD + ", eBPF";

    /** User-mode Linux has no JIT compiler for eBPF. The truth lies between this path and the last. */
    private static final String UNINTERPRETED = BOTH + " without its interpreter";

    private static final Map<BulkTraffic, Map<String, Goal>> GOALS_BESIDE_RELEASE = Map.of(
            BulkTraffic.TCP, Map.of(OFFLOAD, Goal.atMost(65)),
            BulkTraffic.DATAGRAMS, Map.of(OFFLOAD, Goal.atMost(105), BOTH, Goal.atMost(85)));

    private static final int ROUNDS = Environment.number("FASTDP_E2E_ROUNDS", 50);
    private static final Duration TURN = Duration.ofMillis(120);

    /** The nanoseconds that each function has taken in a measure on a path. */
    private final Table<String, String, Double> functions = TreeBasedTable.create();

    private final Map<String, Ends> paths = new LinkedHashMap<>();

    @Test
    void encryptedPathsInTurns() throws IOException {
        Lab.shell("modprobe br_netfilter").orFail();
        try (Lab lab = Lab.open()) {
            connect(lab);
            KernelProfile profile = new KernelProfile();
            measure(profile, BulkTraffic.DATAGRAMS, BulkTraffic.DATAGRAMS.label() + " without batches");
            deliverInBatches(lab);
            for (BulkTraffic traffic : BulkTraffic.values()) {
                measure(profile, traffic, traffic.label());
            }
            lab.nodes()
                    .forEach(node -> assertThat(node.run("ip", "xfrm", "state").output())
                            .as("keys of %s, which must not have been renewed", node)
                            .doesNotContain("gcm"));
        }
        saveFunctions();
    }

    /** The offload serves the whole kernel, except for senders whose keys are older, and for receivers without GRO. */
    private void connect(Lab lab) throws IOException {
        KubernetesNodes nodes = new KubernetesNodes(lab);
        Path program = Environment.program();
        paths.put(
                RELEASE,
                nodes.connect((one, two) -> AgentNetworks.encrypted(Releases.program(Need.LATEST_RELEASE), one, two)));
        paths.put(PLAIN, nodes.connect((one, two) -> AgentNetworks.encrypted(program, one, two)));
        lab.nodes().forEach(EncryptionCostBench::useNullCipher);
        assertThat(EspOffload.isAnyLoaded()).isFalse();
        int withoutOffload = lab.nodes().size();
        paths.put(OFFLOAD, nodes.connect((one, two) -> AgentNetworks.encrypted(program, one, two, "--esp-offload")));
        paths.put(
                BOTH,
                nodes.connect(
                        (one, two) -> AgentNetworks.encrypted(program, one, two, "--esp-offload", AgentNetworks.EBPF)));
        lab.nodes().stream().skip(withoutOffload).forEach(EncryptionCostBench::useNullCipher);
        paths.put(WIREGUARD, nodes.connect(VpnNetworks::wireGuard));
        lab.nodes().forEach(lab::enableGro);
        lab.nodes()
                .subList(0, withoutOffload)
                .forEach(node -> node.run("ethtool", "-K", "eth0", "gro", "off").orFail());
        // TCP sizes its batches by its rate. With a fast cipher, they would have the full size by themselves.
        paths.values()
                .forEach(ends -> ends.client()
                        .run("sysctl", "-qw", "net.ipv4.tcp_min_tso_segs=44")
                        .orFail());
        nodes.awaitGuardHooks();
    }

    /**
     * Replaces the node's security associations with ones that the agent takes for its own. AES in software would evict the
     * measured code from the CPU's caches after each packet. WireGuard has no such option, so its cipher is only left uncounted.
     */
    private static void useNullCipher(Node node) {
        node.run("sh", "-ec", """
                ids=$(ip -o xfrm state | tr '\\\\' ' ' | grep -o '^.*mode transport' | tac)
                {
                    echo xfrm state flush
                    echo "$ids" | sed "s/.*/xfrm state add & enc ecb(cipher_null) '' auth digest_null '' flag esn replay-window 256/"
                } | ip -batch -
                """).orFail();
    }

    /**
     * A veth hands over each packet within the sender's call, so that the code of both nodes competes for one CPU's caches. A busy
     * host takes batches from its card instead. The switch's ports therefore get NAPI threads, which do not preempt the sender. So
     * does WireGuard's device, which would otherwise merge no segments on one CPU.
     */
    private static void deliverInBatches(Lab lab) {
        for (Node node : lab.nodes()) {
            node.run("sh", "-ec", "ethtool -K eth0 tso off; cd /sys/class/net; [ ! -e wg0 ] || echo 1 >wg0/threaded")
                    .orFail();
            Lab.shell("ethtool -K %s sg on gro on && echo 1 >/sys/class/net/%1$s/threaded"
                            .formatted(node.underlayPort()))
                    .orFail();
        }
        Lab.shell("pgrep ^napi/ | xargs -n 1 chrt --batch --pid 0").orFail();
    }

    private void measure(KernelProfile profile, BulkTraffic traffic, String label) throws IOException {
        Map<String, Samples> results = new LinkedHashMap<>();
        try (Closer sockets = Closer.create()) {
            Map<String, BulkTraffic.Step> steps = new HashMap<>();
            for (Map.Entry<String, Ends> path : paths.entrySet()) {
                steps.put(path.getKey(), traffic.open(path.getValue(), sockets));
            }
            List<Double> uninterpreted = new ArrayList<>();
            results.putAll(Rounds.sample(paths.keySet(), 0, ROUNDS, path -> {
                Map<String, Double> times = turn(profile, steps.get(path));
                times.forEach((function, nanos) ->
                        functions.row(label + ": " + path).merge(function, nanos / ROUNDS, Double::sum));
                double total =
                        times.values().stream().mapToDouble(Double::doubleValue).sum();
                if (path.equals(BOTH)) {
                    uninterpreted.add(total - times.getOrDefault("___bpf_prog_run", 0.0));
                }
                return total;
            }));
            results.put(UNINTERPRETED, new Samples(uninterpreted));
        }
        Rounds.record(label, "ns", results, RELEASE, GOALS_BESIDE_RELEASE.get(traffic));
        for (String path : List.of(BOTH, UNINTERPRETED)) {
            Rounds.recordRatio(
                    label + ": " + path + " / " + WIREGUARD,
                    results.get(path).percentOf(results.get(WIREGUARD)),
                    Optional.of(Goal.below(100)).filter(any -> path.equals(BOTH)));
        }
    }

    /** Returns the nanoseconds for each unit of traffic, by function. */
    private static Map<String, Double> turn(KernelProfile profile, BulkTraffic.Step step) throws IOException {
        profile.skip();
        repeat(step, TURN.dividedBy(4)); // TCP's window and the eBPF cache have expired since the last turn.
        profile.skip();
        double weight = KernelProfile.NANOS_PER_SAMPLE / repeat(step, TURN);
        Multiset<String> samples = profile.take();
        assertThat(samples).isNotEmpty();
        return Maps.toMap(samples.elementSet(), function -> samples.count(function) * weight);
    }

    private static double repeat(BulkTraffic.Step step, Duration time) throws IOException {
        long end = System.nanoTime() + time.toNanos();
        double amount = 0;
        do {
            amount += step.run();
        } while (System.nanoTime() - end < 0);
        return amount;
    }

    private void saveFunctions() throws IOException {
        List<String> lines = new ArrayList<>();
        functions.rowMap().forEach((heading, times) -> {
            lines.add(heading);
            times.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                    .forEach(each ->
                            lines.add(String.format(Locale.ROOT, "%8.0f ns  %s", each.getValue(), each.getKey())));
        });
        Files.write(Environment.results().resolve("encryption-profile.txt"), lines);
    }
}
