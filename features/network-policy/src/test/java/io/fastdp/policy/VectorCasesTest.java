package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.policy.Nodes.Ends;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.testing.SimulatedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The truth tables of {@code vectors/network-policy-cases.json}, by the evaluator and by the tables that nodes would have. */
class VectorCasesTest {
    static final JsonNode VECTORS = read();
    private static final Map<String, Integer> PROTOCOLS = Map.of("TCP", 6, "UDP", 17, "SCTP", 132, "ICMP", 1);

    private static JsonNode read() {
        try (InputStream in = VectorCasesTest.class.getResourceAsStream("/vectors/network-policy-cases.json")) {
            return new ObjectMapper().readTree(in);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @SuppressWarnings("unchecked")
    static Map<String, Object> map(JsonNode node) {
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

    @Test
    void allCasesAreThere() {
        assertThat(cases()).hasSize(98);
    }

    @ParameterizedTest
    @MethodSource("cases")
    @Tag("slow")
    void evaluatorAndTablesAgreeWithTheTruthTable(Case given) {
        Scene scene =
                new Scene(VECTORS.get("worlds").get(given.json().get("world").asString()));
        List<String> wrong = new ArrayList<>();

        int place = 0;
        for (JsonNode step : given.json().get("steps")) {
            step.get("ops").forEach(op -> scene.world.apply(map(op)));
            scene.nodes.sync();
            int current = place++;
            step.get("matrix")
                    .properties()
                    .forEach(probe -> probe.getValue()
                            .properties()
                            .forEach(row -> scene.row(
                                    "step " + current + " " + probe.getKey(),
                                    row.getKey(),
                                    step.get("endpoints"),
                                    row.getValue().asString(),
                                    wrong)));
            given.json().path("flows").forEach(flow -> {
                if (flow.get("step").asInt() == current) {
                    scene.flow(flow, wrong);
                }
            });
        }

        assertThat(wrong).isEmpty();
    }

    /** A cluster with its nodes. */
    static final class Scene {
        final SimulatedCluster world;
        final Nodes nodes;

        Scene(JsonNode json) {
            List<String> names = new ArrayList<>();
            json.get("nodes").forEach(each -> names.add(each.get("name").asString()));
            nodes = new Nodes(names);
            world = new SimulatedCluster(map(json), nodes::tell);
            nodes.locate(world.nodes());
            nodes.states().forEach(state -> {
                for (Kind kind : Kind.values()) {
                    state.listed(kind);
                }
            });
        }

        void row(String probe, String source, JsonNode endpoints, String row, List<String> wrong) {
            for (int i = 0; i < row.length(); i++) {
                char expected = row.charAt(i);
                if (expected == 'A' || expected == 'D') {
                    String destination = endpoints.get(i).asString();
                    int slash = probe.lastIndexOf('/');
                    String protocol = probe.substring(probe.lastIndexOf(' ') + 1, slash);
                    boolean ipv6 = protocol.endsWith("6");
                    AttemptedConnection flow = new AttemptedConnection(
                            address(source, ipv6),
                            address(destination, ipv6),
                            PROTOCOLS.get(protocol.replace("6", "")),
                            Integer.parseInt(probe.substring(slash + 1)));
                    judge(probe, source, destination, flow, expected == 'A', wrong);
                }
            }
        }

        void flow(JsonNode flow, List<String> wrong) {
            String source = flow.path("seen_as").asString(flow.get("src").asString());
            String destination = flow.get("dst").asString();
            boolean self = flow.path("self").asBoolean();
            AttemptedConnection seen = new AttemptedConnection(
                    address(source, false),
                    address(destination, false),
                    PROTOCOLS.get(flow.get("proto").asString()),
                    flow.get("port").asInt());
            // What the table leaves to each implementation, Kubernetes promises: no pod is kept from itself.
            boolean expected = flow.get("expect").asString().equals("A")
                    || flow.path("hairpin").asBoolean();
            if (self) {
                assertThat(nodes.states().get(0).evaluator().explain(seen).allowed())
                        .isEqualTo(expected);
            } else {
                judge("flow " + flow, source, destination, seen, expected, wrong);
            }
        }

        Ends ends(String source, String destination) {
            return new Ends(world.node(source), world.isPod(source), world.node(destination), world.isPod(destination));
        }

        InetAddress address(String endpoint, boolean ipv6) {
            return world.addresses(endpoint).stream()
                    .filter(text -> (text.indexOf(':') >= 0) == ipv6)
                    .findFirst()
                    .map(Nodes::address)
                    .orElseThrow();
        }

        private void judge(
                String what,
                String source,
                String destination,
                AttemptedConnection flow,
                boolean expected,
                List<String> wrong) {
            String name = what + ": " + source + " to " + destination + " expected " + expected;
            ConnectionVerdict explanation = nodes.states().get(0).evaluator().explain(flow);
            if (explanation.allowed() != expected) {
                wrong.add(name + ", evaluator: " + explanation);
            }
            Optional<String> refusal = nodes.refusal(flow, ends(source, destination), Nodes.NEW, true);
            if (refusal.isEmpty() != expected) {
                wrong.add(name + ", tables: " + refusal);
            }
        }
    }
}
