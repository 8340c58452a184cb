package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.policy.Nodes.Ends;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.testing.RandomObjects;
import io.fastdp.policy.testing.SimulatedCluster;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random changes of clusters: after each one the tables of all nodes, which are updated by differences, have the same
 * verdicts as the evaluator.
 */
class RandomClusterTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final List<String> NAMESPACES = List.of("a", "b", "c");
    private static final List<String> OUTSIDE = List.of("192.0.2.99", "2001:db8::99", "198.51.100.7");
    private static final int[] PROTOCOLS = {6, 17, 132, 1};
    private static final int STEPS = 60;
    private static final int FLOWS = 12;

    private final Random random = new Random();
    private final RandomObjects objects = new RandomObjects(random, "10.1.0.", "fd00::");
    private final Nodes nodes = new Nodes(NODES);
    private final SimulatedCluster world = new SimulatedCluster(Map.of(), nodes::tell);
    private int names;
    private boolean hasClusterPolicies;

    /** Addresses of the pod network without a pod are unknown peers here, and two of them belong to bridges. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void tablesAndEvaluatorHaveTheSameVerdictsWithClusterPolicies(int seed) {
        hasClusterPolicies = true;
        nodes.states().forEach(state -> {
            state.network(List.of(FilterChains.range("10.1.0.0/24"), FilterChains.range("fd00::/64")));
            state.bridges(Map.of(Nodes.address("10.1.0.20"), "n4", Nodes.address("fd00::20"), "n4"));
        });
        tablesAndEvaluatorHaveTheSameVerdicts(seed);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    @Tag("slow")
    void tablesAndEvaluatorHaveTheSameVerdicts(int seed) {
        random.setSeed(seed);
        nodes.locate(Map.of("n1", List.of("192.0.2.1"), "n2", List.of("192.0.2.2"), "n3", List.of("192.0.2.3")));
        nodes.states().forEach(state -> {
            for (Kind kind : Kind.values()) {
                state.listed(kind);
            }
        });
        NAMESPACES.forEach(name -> world.putNamespace(RandomObjects.object("name", name, "labels", objects.labels())));
        for (int i = 0; i < 12; i++) {
            addPod();
        }
        int refused = 0;

        for (int step = 0; step < STEPS; step++) {
            for (int i = random.nextInt(3); i >= 0; i--) {
                change();
            }
            nodes.sync();
            for (int i = 0; i < FLOWS; i++) {
                refused += compare("seed " + seed + ", step " + step) ? 0 : 1;
            }
        }

        assertThat(refused).as("refused of " + STEPS * FLOWS).isBetween(STEPS, STEPS * (FLOWS - 1));
    }

    private void change() {
        List<String> pods = world.pods().stream().sorted().toList();
        String pod = pods.get(random.nextInt(pods.size()));
        switch (random.nextInt(hasClusterPolicies ? 16 : 12)) {
            case 12, 13, 14, 15 -> world.putPolicy(objects.clusterPolicy(random.nextInt(4)));
            case 0 -> addPod();
            case 1 -> {
                if (pods.size() > 6) {
                    world.deletePod(pod);
                }
            }
            case 2 -> world.changePod(pod, "labels", objects.labels());
            case 3 -> world.changePod(pod, "phase", random.nextInt(3) == 0 ? "Succeeded" : "Running");
            case 4 -> world.changePod(pod, "ports", objects.ports());
            case 5 ->
                world.putNamespace(RandomObjects.object("name", objects.pick(NAMESPACES), "labels", objects.labels()));
            case 7 -> world.policies().stream().sorted().findFirst().ifPresent(world::deletePolicy);
            case 6 -> nodes.states().forEach(state -> state.own(own()));
            default -> world.putPolicy(objects.policy(objects.pick(NAMESPACES), "p" + random.nextInt(3)));
        }
    }

    private List<Range> own() {
        return random.nextBoolean()
                ? List.of()
                : List.of(Range.of(AddressParser.prefix("10.9.0.0/16").orElseThrow()));
    }

    /** Adds a pod with one of few addresses, so that pods reuse and share them. */
    private void addPod() {
        int host = random.nextInt(20);
        List<String> addresses = new ArrayList<>(List.of("10.1.0." + host));
        if (random.nextBoolean()) {
            addresses.add("fd00::" + host);
        }
        world.addPod(RandomObjects.object(
                "ns",
                objects.pick(NAMESPACES),
                "name",
                "pod" + names++,
                "labels",
                objects.labels(),
                "ips",
                addresses,
                "node",
                objects.pick(NODES),
                "phase",
                "Running",
                "deletionTimestamp",
                random.nextInt(5) == 0,
                "ports",
                objects.ports()));
    }

    private boolean compare(String when) {
        boolean ipv6 = random.nextInt(3) == 0;
        String source = end(ipv6);
        String destination = end(ipv6);
        AttemptedConnection flow = new AttemptedConnection(
                Nodes.address(source),
                Nodes.address(destination),
                PROTOCOLS[random.nextInt(PROTOCOLS.length)],
                objects.port());
        ConnectionVerdict explanation = nodes.states().get(0).evaluator().explain(flow);

        Optional<String> refusal = nodes.refusal(
                flow,
                new Ends(
                        node(flow.source()), isPod(flow.source()), node(flow.destination()), isPod(flow.destination())),
                Nodes.NEW,
                true);

        assertThat(refusal.isEmpty())
                .as(when + ": " + flow + "\n" + explanation + "\n" + refusal)
                .isEqualTo(explanation.allowed());
        return refusal.isEmpty();
    }

    private String end(boolean ipv6) {
        if (random.nextInt(8) == 0) {
            return ipv6 ? OUTSIDE.get(1) : random.nextBoolean() ? OUTSIDE.get(0) : OUTSIDE.get(2);
        }
        return (ipv6 ? "fd00::" : "10.1.0.") + random.nextInt(hasClusterPolicies ? 21 : 20);
    }

    /** Whether the evaluator knows a pod with this address, which determines the path of a packet. */
    private boolean isPod(InetAddress address) {
        return nodes.states().get(0).evaluator().nodeOf(address).isPresent();
    }

    private String node(InetAddress address) {
        return nodes.states().get(0).evaluator().nodeOf(address).orElse("");
    }
}
