package io.fastdp.tests.bench.containers;

import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.policy.AttachedContainer;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.kernel.KernelTables;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.testing.LargeCluster;
import io.fastdp.policy.testing.SimulatedCluster.Event;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Measures network policies of large clusters: time until enforcement, cost per new connection, and memory. */
@OnKernel(LabKernel.ANY)
class PolicyBench {
    private static final int LOCAL = 110;
    private static final LargeCluster THOUSAND = new LargeCluster(1000, 20, LOCAL);
    private static final LargeCluster ALL_LOCAL = new LargeCluster(1000, 20, 1000);
    private static final LargeCluster TEN_THOUSAND = new LargeCluster(10_000, 100, LOCAL);
    private static final int WARM_UP = 3;
    private static final int ROUNDS = 7;
    private static final int PODS_ADDED = 1000;

    @Test
    void firstSync() throws IOException {
        Environment.requireRoot();
        record(
                "1000 policies and pods, all pods local: time until first enforced",
                firstSync(ALL_LOCAL, false),
                Goal.atMost(2000));
        record(
                "1000 policies and pods, 110 pods local: time until first enforced",
                firstSync(THOUSAND, false),
                Goal.atMost(250));
        record(
                "10 000 policies and pods, 110 pods local: time until first enforced, with parsing",
                firstSync(TEN_THOUSAND, true),
                Goal.atMost(2000));
    }

    private static void record(String what, double millis, Goal goal) {
        Figures.record(Subject.POLICIES, what, millis, "ms", goal);
    }

    /** The median in milliseconds, with or without reading the objects. */
    private static double firstSync(LargeCluster cluster, boolean fromObjects) throws IOException {
        double[] taken = new double[ROUNDS];
        for (int round = -WARM_UP; round < ROUNDS; round++) {
            try (NetworkNamespace namespace = NetworkNamespace.create();
                    KernelTables tables = KernelTables.open(namespace.kernel())) {
                long begin = System.nanoTime();
                PolicyState state = filled(cluster);
                if (!fromObjects) {
                    begin = System.nanoTime();
                }
                tables.write(state.compile().tables());
                taken[Math.max(0, round)] = (System.nanoTime() - begin) / 1e6;
            }
        }
        Arrays.sort(taken);
        return taken[ROUNDS / 2];
    }

    /** With a container for each pod here. */
    private static PolicyState filled(LargeCluster cluster) {
        PolicyState state = new PolicyState(CompilerSettings.of(LargeCluster.HERE));
        cluster.fill(state);
        for (int i = 0; i < cluster.local(); i++) {
            state.attach(container(cluster, i));
        }
        return state;
    }

    private static AttachedContainer container(LargeCluster cluster, int pod) {
        return new AttachedContainer(
                pod + 2,
                Optional.of(cluster.pod(pod, true).name()),
                "",
                List.of(AddressParser.address(LargeCluster.address(pod)).orElseThrow()));
    }

    /** From the event to the kernel's answer; the agent does that at once for a pod that waits for it. */
    @Test
    void podsAdded() throws IOException {
        Environment.requireRoot();
        double[] taken = new double[PODS_ADDED];
        try (NetworkNamespace namespace = NetworkNamespace.create();
                KernelTables tables = KernelTables.open(namespace.kernel())) {
            PolicyState state = filled(THOUSAND);
            tables.write(state.compile().tables());
            for (int i = -PODS_ADDED; i < PODS_ADDED; i++) {
                int pod = THOUSAND.size() + PODS_ADDED + i;
                long begin = System.nanoTime();
                THOUSAND.pod(pod, true).applyTo(state);
                state.attach(container(THOUSAND, pod));
                tables.write(state.compile().tables());
                taken[Math.max(0, i)] = (System.nanoTime() - begin) / 1e6;
                THOUSAND.noPod(pod).applyTo(state);
                state.detach(pod + 2);
                tables.write(state.compile().tables());
            }
        }
        Arrays.sort(taken);
        record("new pod, 1000 policies: time until enforced, median", taken[PODS_ADDED / 2], Goal.atMost(5));
        record(
                "new pod, 1000 policies: time until enforced, 99th percentile",
                taken[PODS_ADDED * 99 / 100],
                Goal.atMost(20));
    }

    @Test
    void verdicts() throws IOException {
        Environment.requireRoot();
        try (VerdictNetwork none = VerdictNetwork.withoutPolicies();
                VerdictNetwork few = VerdictNetwork.among(new LargeCluster(10, 1, 10), true);
                VerdictNetwork many = VerdictNetwork.among(TEN_THOUSAND, true);
                VerdictNetwork oneEnd = VerdictNetwork.among(TEN_THOUSAND, false)) {
            double[] micros = VerdictNetwork.fastest(none, few, many, oneEnd);
            double ofFew = micros[1] - micros[0];
            double ofMany = micros[2] - micros[0];
            Figures.record(Subject.POLICIES, "time for a connection's first packet without policies", micros[0], "µs");
            Figures.record(
                    Subject.POLICIES,
                    "added time per connection, both ends isolated, 10 pods",
                    ofFew,
                    "µs",
                    Goal.atMost(1));
            Figures.record(
                    Subject.POLICIES,
                    "added time per connection, both ends isolated, 10 000 pods",
                    ofMany,
                    "µs",
                    Goal.atMost(1));
            Figures.record(
                    Subject.POLICIES,
                    "added time per connection, 10 000 pods relative to 10 pods",
                    100 * ofMany / ofFew,
                    "%",
                    Goal.atMost(115));
            Figures.record(
                    Subject.POLICIES,
                    "added time per connection, one end isolated, 10 000 pods",
                    micros[3] - micros[0],
                    "µs",
                    Goal.atMost(1));
        }
    }

    /** Of whole agents, whose API server has so much or nothing. */
    @Test
    void memory() throws Exception {
        double nothing = liveMebibytes(new LargeCluster(0, 1, 0));
        Figures.record(
                Subject.POLICIES,
                "200 policies and pods: additional heap",
                liveMebibytes(new LargeCluster(200, 4, LOCAL)) - nothing,
                "MiB",
                Goal.atMost(10));
        Figures.record(
                Subject.POLICIES,
                "10 000 policies and pods: additional heap",
                liveMebibytes(TEN_THOUSAND) - nothing,
                "MiB",
                Goal.atMost(60));
    }

    private static double liveMebibytes(LargeCluster cluster) throws IOException {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            cluster.tell(event -> kubernetes.publish(new Event(event.kind(), event.name(), served(kubernetes, event))));
            Agent agent = kubernetes.launch();
            agent.awaitReady();
            kubernetes.awaitStatus(cluster.size() == 0 ? "Status: the cluster has none" : "Status: in force");
            return agent.liveMebibytes();
        }
    }

    private static Map<String, Object> served(KubernetesNode kubernetes, Event event) {
        Map<String, Object> object = new LinkedHashMap<>();
        event.object()
                .forEach((field, value) ->
                        object.put(field, json(kubernetes.node().name(), value)));
        return object;
    }

    /** With the name of the node that there is. */
    private static Object json(String node, Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> object = new LinkedHashMap<>();
            map.forEach((field, each) -> object.put(field.toString(), json(node, each)));
            return object;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(each -> json(node, each)).toList();
        }
        return value.equals(LargeCluster.HERE) ? node : value;
    }
}
