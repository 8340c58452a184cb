package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.testing.SimulatedCluster;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.policy.AgentlessPolicyCluster;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.RawPacketSender;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Checks all cases of the policy truth tables with real packets through nftables, bridges and conntrack, between two
 * nodes, their pods and external hosts. Takes two minutes.
 */
@AnyConfiguration(repeatedInMain = false)
class PolicyTruthTableIT {
    private static final JsonNode VECTORS = read();

    private static JsonNode read() {
        try (InputStream in = PolicyTruthTableIT.class.getResourceAsStream("/vectors/network-policy-cases.json")) {
            return new ObjectMapper().readTree(in);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> map(JsonNode node) {
        return new ObjectMapper().convertValue(node, Map.class);
    }

    /** Named by its id. */
    record Case(JsonNode json) {
        @Override
        public String toString() {
            return json.get("id").asString();
        }
    }

    static Stream<Case> cases() {
        return StreamSupport.stream(VECTORS.get("cases").spliterator(), false).map(Case::new);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void packetsArriveAsTheTruthTableSays(Case given) throws IOException {
        Environment.requireRoot();
        try (AgentlessPolicyCluster site = new AgentlessPolicyCluster(
                map(VECTORS.get("worlds").get(given.json().get("world").asString())))) {
            List<String> wrong = new ArrayList<>();

            for (JsonNode step : given.json().get("steps")) {
                step.get("ops").forEach(op -> site.cluster().apply(map(op)));
                site.sync();
                List<ConnectionProbe> probes = probes(site.cluster(), step);
                Predicate<ConnectionProbe> raw =
                        probe -> List.of("SCTP", "ICMP").contains(probe.protocol());
                Set<ConnectionProbe> arrived = new HashSet<>(
                        site.arrived(probes.stream().filter(raw.negate()).toArray(ConnectionProbe[]::new)));
                List<ConnectionProbe> first = probes.stream()
                        .filter(raw)
                        .filter(probe -> site.cluster().isPod(probe.source())
                                && site.cluster().isPod(probe.destination()))
                        .toList();
                arrived.addAll(new RawPacketSender(site.network()).send(first));
                probes.stream()
                        .filter(probe -> raw.negate().test(probe) || first.contains(probe))
                        .filter(probe -> arrived.contains(probe) != probe.allowed())
                        .forEach(probe -> wrong.add(probe.toString()));
            }

            assertThat(wrong).isEmpty();
        }
    }

    @Test
    void packetsFromAddressesThatAPodDoesNotHaveAreDropped() throws IOException {
        Environment.requireRoot();
        try (AgentlessPolicyCluster site =
                new AgentlessPolicyCluster(map(VECTORS.get("worlds").get("grid")))) {
            site.sync();
            site.network().addAddress("x/a", "10.32.1.99");

            assertThat(site.arrived(
                            udp(site.cluster(), "x/a", "10.32.1.99", "x/b", false),
                            udp(site.cluster(), "x/a", "10.32.1.10", "x/b", true)))
                    .extracting(ConnectionProbe::allowed)
                    .containsExactly(true);
        }
    }

    @Test
    void isolatedPodIsNotReachedByTheAddressThatNoPolicyKnows() throws IOException {
        Environment.requireRoot();
        try (AgentlessPolicyCluster site =
                new AgentlessPolicyCluster(map(VECTORS.get("worlds").get("grid")))) {
            site.sync();
            ConnectionProbe probe = new ConnectionProbe(
                    "x/a",
                    "x/c",
                    site.network().linkLocal("x/a"),
                    site.network().linkLocal("x/c"),
                    "UDP",
                    53,
                    true);
            assertThat(site.arrived(probe)).containsExactly(probe);

            site.cluster()
                    .putPolicy(Map.of(
                            "metadata", Map.of("namespace", "x", "name", "closed"),
                            "spec", Map.of("podSelector", Map.of("matchLabels", Map.of("pod", "c")))));
            site.sync();

            ConnectionProbe refused = new ConnectionProbe("x/a", "x/c", probe.from(), probe.to(), "UDP", 53, false);
            assertThat(site.arrived(refused, udp(site.cluster(), "x/a", "10.32.1.10", "x/b", true)))
                    .doesNotContain(refused);
        }
    }

    private static ConnectionProbe udp(
            SimulatedCluster cluster, String source, String from, String destination, boolean allowed) {
        InetAddress own = AddressParser.address(from).orElseThrow();
        return new ConnectionProbe(source, destination, own, address(cluster, destination, "UDP"), "UDP", 53, allowed);
    }

    private static List<ConnectionProbe> probes(SimulatedCluster cluster, JsonNode step) {
        List<ConnectionProbe> probes = new ArrayList<>();
        step.get("matrix")
                .properties()
                .forEach(probe -> probe.getValue().properties().forEach(row -> {
                    String name = probe.getKey();
                    int slash = name.indexOf('/');
                    String protocol = name.substring(0, slash);
                    for (int i = 0; i < row.getValue().asString().length(); i++) {
                        char expected = row.getValue().asString().charAt(i);
                        String destination = step.get("endpoints").get(i).asString();
                        if (expected == 'A' || expected == 'D') {
                            probes.add(new ConnectionProbe(
                                    row.getKey(),
                                    destination,
                                    address(cluster, row.getKey(), protocol),
                                    address(cluster, destination, protocol),
                                    protocol,
                                    Integer.parseInt(name.substring(slash + 1)),
                                    expected == 'A'));
                        }
                    }
                }));
        return probes;
    }

    private static InetAddress address(SimulatedCluster cluster, String end, String protocol) {
        return cluster.addresses(end).stream()
                .filter(text -> text.indexOf(':') >= 0 == protocol.endsWith("6"))
                .findFirst()
                .flatMap(AddressParser::address)
                .orElseThrow();
    }
}
