package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.testing.PolicyModel;
import io.fastdp.policy.testing.RandomObjects;
import io.fastdp.policy.testing.SimulatedCluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.policy.AgentlessPolicyCluster;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.RawPacketSender;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the kernel's verdicts with the policy evaluator and with {@link PolicyModel}, for random policies of both kinds, labels and ports on random clusters.
 * Takes 20 seconds; {@code FASTDP_E2E_POLICY_SETS} is the number of policy sets.
 */
@AnyConfiguration(repeatedInMain = false)
class RandomPoliciesIT {
    private static final int SETS = Environment.number("FASTDP_E2E_POLICY_SETS", 50);
    private static final int FIRST_SEED = Environment.number("FASTDP_E2E_SEED", 1);
    /** On the same pods: each begins with the tables of the last one. */
    private static final int SETS_OF_A_CLUSTER = 10;

    private static final int MOST_POLICIES = 8;
    private static final List<String> NAMESPACES = List.of("a", "b", "c");
    private static final Map<String, Integer> PROTOCOLS = Map.of("TCP", 6, "UDP", 17, "SCTP", 132, "ICMP", 1);

    private final Map<ConnectionProbe, ConnectionVerdict> explanations = new HashMap<>();

    static IntStream seeds() {
        return IntStream.range(FIRST_SEED, FIRST_SEED + (SETS + SETS_OF_A_CLUSTER - 1) / SETS_OF_A_CLUSTER);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void packetsArriveAsTheEvaluatorSays(int seed) throws IOException {
        Environment.requireRoot();
        Random random = new Random(seed);
        RandomObjects objects = new RandomObjects(random, "10.32.1.", "fd00:32:1::");
        Set<Boolean> verdicts = new HashSet<>();
        try (AgentlessPolicyCluster site = new AgentlessPolicyCluster(world(random, objects))) {
            for (int set = 1; set <= SETS_OF_A_CLUSTER; set++) {
                change(site.cluster(), random, objects);
                for (int i = set % 2 == 0 ? random.nextInt(MOST_POLICIES) : -1; i >= 0; i--) {
                    site.cluster().putPolicy(objects.clusterPolicy(i));
                }
                site.sync();
                site.endConnections();
                List<ConnectionProbe> probes = probes(site, random, objects);
                probes.forEach(probe -> verdicts.add(probe.allowed()));

                Set<ConnectionProbe> arrived = new HashSet<>(site.arrived(
                        probes.stream().filter(probe -> !isRaw(probe)).toArray(ConnectionProbe[]::new)));
                arrived.addAll(new RawPacketSender(site.network())
                        .send(probes.stream().filter(RandomPoliciesIT::isRaw).toList()));

                assertThat(probes.stream()
                                .filter(probe -> arrived.contains(probe) != probe.allowed())
                                .map(probe -> probe + " by " + explanations.get(probe)))
                        .as("seed %d, set %d", seed, set)
                        .isEmpty();
            }
        }
        assertThat(verdicts).as("a mixture").hasSize(2);
    }

    /** Not by sockets. */
    private static boolean isRaw(ConnectionProbe probe) {
        return probe.protocol().equals("SCTP") || probe.protocol().equals("ICMP");
    }

    private static Map<String, Object> world(Random random, RandomObjects objects) {
        List<Map<String, Object>> pods = new ArrayList<>();
        int count = 4 + random.nextInt(7);
        for (int i = 0; i < count; i++) {
            List<String> addresses = new ArrayList<>(List.of("10.32.1." + i));
            if (random.nextBoolean()) {
                addresses.add("fd00:32:1::" + i);
            }
            pods.add(RandomObjects.object(
                    "ns",
                    objects.pick(NAMESPACES),
                    "name",
                    "pod" + i,
                    "ips",
                    addresses,
                    "node",
                    objects.pick(List.of("n1", "n2")),
                    "phase",
                    "Running"));
        }
        return Map.of(
                "pods",
                pods,
                "nodes",
                List.of(
                        Map.of("name", "n1", "ips", List.of("192.0.2.1", "2001:db8:1::1")),
                        Map.of("name", "n2", "ips", List.of("192.0.2.2", "2001:db8:1::2"))),
                "externals",
                List.of(Map.of("name", "inet", "ips", List.of("203.0.113.7", "2001:db8:2::7"))));
    }

    /** All but the pods themselves is new. */
    private static void change(SimulatedCluster cluster, Random random, RandomObjects objects) {
        NAMESPACES.forEach(
                name -> cluster.putNamespace(RandomObjects.object("name", name, "labels", objects.labels())));
        cluster.pods().stream().sorted().forEach(pod -> {
            cluster.changePod(pod, "labels", objects.labels());
            cluster.changePod(pod, "ports", objects.ports());
        });
        cluster.policies().forEach(cluster::deletePolicy);
        for (int i = random.nextInt(MOST_POLICIES); i >= 0; i--) {
            cluster.putPolicy(objects.policy(objects.pick(NAMESPACES), "p" + i));
        }
    }

    /** Between any two ends of which one is a pod, by each of the addresses that both have: TCP, UDP, and between pods one of the others. */
    private List<ConnectionProbe> probes(AgentlessPolicyCluster site, Random random, RandomObjects objects) {
        explanations.clear();
        SimulatedCluster cluster = site.cluster();
        List<String> ends = Stream.concat(cluster.pods().stream().sorted(), Stream.of("node:n1", "node:n2", "ext:inet"))
                .toList();
        List<ConnectionProbe> probes = new ArrayList<>();
        for (String source : ends) {
            for (String destination : ends) {
                boolean pods = cluster.isPod(source) && cluster.isPod(destination);
                if (source.equals(destination) || !(cluster.isPod(source) || cluster.isPod(destination))) {
                    continue;
                }
                for (InetAddress from : addresses(cluster, source)) {
                    for (InetAddress to : addresses(cluster, destination)) {
                        if (from.getClass().equals(to.getClass())) {
                            for (String protocol : List.of("TCP", "UDP")) {
                                ConnectionProbe tried = new ConnectionProbe(
                                        source, destination, from, to, protocol, objects.port(), true);
                                probes.add(judged(site, tried));
                            }
                            if (pods && from.getAddress().length == 4) {
                                String protocol = random.nextBoolean() ? "SCTP" : "ICMP";
                                int port = protocol.equals("ICMP") ? 0 : objects.port();
                                ConnectionProbe tried =
                                        new ConnectionProbe(source, destination, from, to, protocol, port, true);
                                probes.add(judged(site, tried));
                            }
                        }
                    }
                }
            }
        }
        return probes;
    }

    private static List<InetAddress> addresses(SimulatedCluster cluster, String end) {
        return cluster.addresses(end).stream()
                .map(text -> AddressParser.address(text).orElseThrow())
                .toList();
    }

    private ConnectionProbe judged(AgentlessPolicyCluster site, ConnectionProbe probe) {
        AttemptedConnection flow = new AttemptedConnection(
                probe.from(), probe.to(), PROTOCOLS.getOrDefault(probe.protocol(), 0), probe.port());
        ConnectionVerdict explanation = site.evaluator().explain(flow);
        assertThat(explanation.allowed())
                .as("%s by %s", probe, explanation)
                .isEqualTo(new PolicyModel(site.cluster())
                        .allows(new PolicyModel.Connection(
                                probe.source(),
                                probe.from(),
                                probe.destination(),
                                probe.to(),
                                probe.protocol(),
                                probe.port())));
        ConnectionProbe judged = new ConnectionProbe(
                probe.source(),
                probe.destination(),
                probe.from(),
                probe.to(),
                probe.protocol(),
                probe.port(),
                explanation.allowed());
        explanations.put(judged, explanation);
        return judged;
    }
}
