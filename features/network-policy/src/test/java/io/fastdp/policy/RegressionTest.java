package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.policy.VectorCasesTest.Scene;
import io.fastdp.policy.model.Trees;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.PacketFilter;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Known errors of Weave Net's policy controller, on two nodes with the namespaces x, y and z of three pods each. */
class RegressionTest {
    private static final int TCP = 6;

    private final Scene scene = scene("grid");

    private static Scene scene(String world) {
        JsonNode worlds = VectorCasesTest.VECTORS.get("worlds");
        return new Scene(worlds.get(world));
    }

    private void put(String name, String spec) {
        scene.world.putPolicy(inX(name, spec));
        scene.nodes.sync();
    }

    private static Map<String, Object> inX(String name, String spec) {
        return Trees.tree("{'metadata': {'namespace': 'x', 'name': '" + name + "'}, 'spec': " + spec + "}");
    }

    private static boolean passes(Scene in, String source, String destination, int port, boolean ipv6) {
        AttemptedConnection flow =
                new AttemptedConnection(in.address(source, ipv6), in.address(destination, ipv6), TCP, port);
        return in.nodes
                .refusal(flow, in.ends(source, destination), Nodes.NEW, true)
                .isEmpty();
    }

    private boolean passes(String source, String destination, int port) {
        return passes(scene, source, destination, port, false);
    }

    @Test
    void policyWithNamedPortIsolatesAndAllowsThePort() {
        put("p", "{'podSelector': {'matchLabels': {'pod': 'a'}}, 'ingress': [{'ports': [{'port': 'http'}]}]}");

        assertThat(passes("y/a", "x/a", 80)).isTrue();
        assertThat(passes("y/a", "x/a", 81)).isFalse();
    }

    @Test
    void synIsJudgedEvenIfConntrackHasAnEarlierConnection() {
        put("p", "{'podSelector': {}, 'ingress': [{'ports': [{'port': 80}]}]}");
        Nodes.Ends ends = scene.ends("y/a", "x/a");

        for (int port : new int[] {80, 81}) {
            AttemptedConnection flow =
                    new AttemptedConnection(scene.address("y/a", false), scene.address("x/a", false), TCP, port);

            assertThat(scene.nodes.refusal(flow, ends, Field.ESTABLISHED, true).isEmpty())
                    .isEqualTo(port == 80);
            assertThat(scene.nodes
                            .refusalOfOutput(ends.destinationNode(), flow, false, Field.ESTABLISHED)
                            .isEmpty())
                    .as("through IPVS")
                    .isEqualTo(port == 80);
            assertThat(scene.nodes.refusal(flow, ends, Field.ESTABLISHED, false))
                    .isEmpty();
        }
    }

    @Test
    void rangeOfPortsIsOpenToItsEnd() {
        put("p", "{'ingress': [{'ports': [{'port': 80, 'endPort': 90}]}]}");

        assertThat(passes("y/a", "x/a", 80)).isTrue();
        assertThat(passes("y/a", "x/a", 90)).isTrue();
        assertThat(passes("y/a", "x/a", 91)).isFalse();
    }

    @Test
    void newTypeOfAPolicyClosesThatDirection() {
        put("p", "{'podSelector': {}, 'policyTypes': ['Ingress']}");
        assertThat(passes("x/a", "y/a", 80)).isTrue();

        put("p", "{'podSelector': {}, 'policyTypes': ['Ingress', 'Egress']}");

        assertThat(passes("x/a", "y/a", 80)).isFalse();
    }

    @Test
    void egressAddedByAnUpdateIsolatesThePod() {
        put("p", "{'policyTypes': ['Ingress'], 'ingress': [{}]}");
        put("p", "{'policyTypes': ['Egress'], 'egress': [{'ports': [{'port': 80}]}]}");

        assertThat(passes("x/a", "y/a", 80)).isTrue();
        assertThat(passes("x/a", "y/a", 81)).isFalse();
    }

    @Test
    void labelOfANamespaceCountsWhereBothSelectorsAreGiven() {
        put(
                "p",
                "{'ingress': [{'from': [{'namespaceSelector': {'matchLabels': {'team': 'red'}},"
                        + " 'podSelector': {'matchLabels': {'pod': 'a'}}}]}]}");
        assertThat(passes("z/a", "x/a", 80)).isFalse();

        scene.world.putNamespace(Trees.tree("{'name': 'z', 'labels': {'team': 'red'}}"));
        scene.nodes.sync();

        assertThat(passes("z/a", "x/a", 80)).isTrue();
        assertThat(passes("z/b", "x/a", 80)).isFalse();
    }

    @Test
    void selectorsWithSimilarTextsHaveDifferentSets() {
        put("namespaces", "{'ingress': [{'from': [{'namespaceSelector': {'matchLabels': {'pod': 'a'}}}]}]}");
        put(
                "pods",
                "{'ingress': [{'from': [{'namespaceSelector': {}, 'podSelector': {'matchLabels': {'pod': 'a'}}}]}]}");

        assertThat(passes("y/a", "x/b", 80)).isTrue();
        assertThat(passes("y/b", "x/b", 80)).isFalse();
    }

    @Test
    void ipv6AndAdditionalAddressesAreFiltered() {
        Scene dual = scene("dual");
        dual.world.putPolicy(inX("p", "{'podSelector': {}, 'policyTypes': ['Ingress']}"));
        dual.nodes.sync();

        // The status of y/ds names its IPv6 address first.
        assertThat(passes(dual, "y/ds", "x/a", 80, true)).isFalse();
        assertThat(passes(dual, "y/ds", "x/a", 80, false)).isFalse();
    }

    @Test
    void revokedRightsEndConnectionsIfTheOperatorWantsIt() {
        scene.nodes.sync();
        AttemptedConnection flow =
                new AttemptedConnection(scene.address("y/a", false), scene.address("x/a", false), TCP, 80);
        put("p", "{'podSelector': {}}");
        PolicyEvaluator evaluator = scene.nodes.states().get(0).evaluator();

        assertThat(evaluator.explain(flow).allowed()).isFalse();
        // Later packets of the ended connection do not open it again, from either end.
        assertThat(scene.nodes.refusal(flow, scene.ends("y/a", "x/a"), Nodes.NEW, false))
                .isPresent();
        AttemptedConnection back =
                new AttemptedConnection(scene.address("x/a", false), scene.address("y/a", false), TCP, 40000);
        assertThat(scene.nodes.refusal(back, scene.ends("x/a", "y/a"), Nodes.NEW, false))
                .isPresent();
    }

    /** What a node sends to pods of others comes from its bridge, whose address its operator does not know. */
    @Test
    void blockWithTheAddressOfANodeAllowsWhatItsOwnProgramsSend() {
        InetAddress bridge = Nodes.address("10.32.0.1");
        AttemptedConnection flow = new AttemptedConnection(bridge, scene.address("x/b", false), TCP, 80);
        scene.nodes.states().forEach(state -> {
            state.sources(List.of(new NodeSourceAddress("n1", bridge, List.of(Nodes.address("192.0.2.1")))));
            state.network(List.of(FilterChains.range("10.32.0.0/12")));
        });

        putBlock("'cidr': '192.0.2.1/32'");
        assertThat(refusal(flow, "node:n1")).isEmpty();
        assertThat(refusal(flow, "x/a"))
                .as("with the node's address, by a NodePort")
                .isPresent();
        assertThat(evaluator().explain(flow).allowed()).isTrue();
        assertThat(evaluator().ofForwarded().explain(flow).allowed()).isFalse();
        assertThat(evaluator().nodeAt(bridge)).contains("n1");

        for (String other : List.of(
                "'cidr': '192.0.2.2/32'",
                "'cidr': '192.0.2.0/24', 'except': ['192.0.2.1/32']",
                "'cidr': '0.0.0.0/0', 'except': ['192.0.2.0/24']")) {
            putBlock(other);
            assertThat(refusal(flow, "node:n1")).as(other).isPresent();
            assertThat(evaluator().explain(flow).allowed()).as(other).isFalse();
        }
        assertThat(refusal(flow, "x/a"))
                .as("clients of the node are no such exception")
                .isEmpty();
        assertThat(evaluator().ofForwarded().explain(flow).allowed()).isTrue();

        putBlock("'cidr': '10.32.0.1/32'");
        assertThat(refusal(flow, "node:n1")).isEmpty();
        AttemptedConnection asked = new AttemptedConnection(Nodes.address("192.0.2.1"), flow.destination(), TCP, 80);
        assertThat(evaluator().explain(asked).allowed()).isTrue();
    }

    @Test
    void annotatedBlockAlsoAllowsWhatItsNodesForward() {
        InetAddress bridge = Nodes.address("10.32.0.1");
        AttemptedConnection flow = new AttemptedConnection(bridge, scene.address("x/b", false), TCP, 80);
        scene.nodes.states().forEach(state -> {
            state.sources(List.of(new NodeSourceAddress("n1", bridge, List.of(Nodes.address("192.0.2.1")))));
            state.network(List.of(FilterChains.range("10.32.0.0/12")));
        });

        for (String block : List.of("192.0.2.0/30", "192.0.2.4/30")) {
            scene.world.putPolicy(Trees.tree("""
                    {'metadata': {'namespace': 'x', 'name': 'p', 'annotations': {'fastdp.io/allow-forwarded': 'true'}},
                     'spec': {'podSelector': {'matchLabels': {'pod': 'b'}}, 'ingress': [{'from': [{'ipBlock': {'cidr': '%s'}}]}]}}
                    """.formatted(block)));
            scene.nodes.sync();
            boolean hasNode = block.endsWith(".0/30");

            assertThat(refusal(flow, "node:n1").isEmpty()).isEqualTo(hasNode);
            assertThat(refusal(flow, "x/a").isEmpty()).isEqualTo(hasNode);
            assertThat(evaluator().ofForwarded().explain(flow).allowed()).isEqualTo(hasNode);
            assertThat(refusal(
                            new AttemptedConnection(scene.address("x/a", false), flow.destination(), TCP, 80), "x/a"))
                    .isPresent();
        }
    }

    private void putBlock(String block) {
        put(
                "p",
                "{'podSelector': {'matchLabels': {'pod': 'b'}}, 'ingress': [{'from': [{'ipBlock': {" + block
                        + "}}]}]}");
    }

    private Optional<String> refusal(AttemptedConnection flow, String from) {
        return scene.nodes.refusal(flow, scene.ends(from, "x/b"), Nodes.NEW, true);
    }

    private PolicyEvaluator evaluator() {
        return scene.nodes.states().get(1).evaluator();
    }

    /** The kernel may forget a connection that is idle. */
    @Test
    void laterPacketOfAnUntrackedConnectionIsResetWhereItIsAllowed() {
        put(
                "p",
                "{'podSelector': {'matchLabels': {'pod': 'a'}}, 'ingress': [{'from': [{'podSelector': {'matchLabels':"
                        + " {'pod': 'b'}}}]}]}");

        assertThat(later("x/b", "x/a", Nodes.NEW)).hasValue(PacketFilter.RESET);
        assertThat(later("x/a", "x/c", Nodes.NEW)).as("by the isolated pod").hasValue(PacketFilter.RESET);
        assertThat(later("x/c", "x/a", Nodes.NEW)).as("forbidden").hasValue("");
        assertThat(later("x/b", "x/a", Field.INVALID))
                .as("perhaps of a healthy connection")
                .hasValue("");
    }

    @Test
    void lateAnswerOfAnUntrackedConnectionPassesWhereTheConnectionIsAllowed() {
        put(
                "p",
                "{'podSelector': {'matchLabels': {'pod': 'a'}}, 'ingress': [{'from': [{'podSelector': {'matchLabels':"
                        + " {'pod': 'b'}}}], 'ports': [{'port': 80}]}]}");

        assertThat(answer("x/a", 80, "x/b")).isEmpty();
        assertThat(answer("x/a", 81, "x/b")).hasValue(PacketFilter.RESET);
        assertThat(answer("x/a", 80, "x/c")).hasValue(PacketFilter.RESET);

        put(
                "p",
                "{'podSelector': {'matchLabels': {'pod': 'a'}}, 'policyTypes': ['Ingress', 'Egress'], 'ingress': [{}]}");

        assertThat(answer("x/a", 80, "x/b"))
                .as("perhaps of a connection that was made the other way, and is forbidden")
                .hasValue(PacketFilter.RESET);
    }

    private Optional<String> answer(String server, int port, String client) {
        AttemptedConnection flow = new AttemptedConnection(
                scene.address(server, false), scene.address(client, false), TCP, Nodes.CLIENT_PORT);
        return scene.nodes.refusal(flow, port, scene.ends(server, client), Nodes.NEW, false);
    }

    private Optional<String> later(String source, String destination, int connectionState) {
        AttemptedConnection flow =
                new AttemptedConnection(scene.address(source, false), scene.address(destination, false), TCP, 80);
        return scene.nodes.refusal(flow, scene.ends(source, destination), connectionState, false);
    }

    @Test
    void connectionsOfAReleasedAddressEnd() {
        scene.nodes.sync();
        AttemptedConnection flow =
                new AttemptedConnection(scene.address("x/b", false), scene.address("x/a", false), 17, 53);

        scene.world.deletePod("x/b");
        Set<InetAddress> released = scene.nodes.sync();

        assertThat(released).containsAnyOf(flow.source(), flow.destination());
    }

    /** The ninth, sources of other pods, is in {@link AntiSpoofingTableTest}. */
    @ParameterizedTest
    @ValueSource(strings = {"", "10.32.0.0/12", "10.99.0.0/16"})
    void packetsForwardedInTheNameOfThisHostAreFiltered(String network) {
        // The network may be unknown, or may not contain the pods.
        for (PolicyState state : scene.nodes.states()) {
            state.network(network.isEmpty() ? List.of() : List.of(FilterChains.range(network)));
        }
        put("p", "{'podSelector': {'matchLabels': {'pod': 'a'}}, 'policyTypes': ['Ingress', 'Egress']}");
        AttemptedConnection fromPod =
                new AttemptedConnection(scene.address("x/a", false), scene.address("y/b", false), TCP, 80);
        AttemptedConnection toPod =
                new AttemptedConnection(scene.address("y/b", false), scene.address("x/a", false), TCP, 80);
        AttemptedConnection fromOutside =
                new AttemptedConnection(scene.address("ext:inet", false), scene.address("x/a", false), TCP, 80);

        // As kube-proxy sends them in IPVS mode: by the hook for output, with the source that they came with.
        for (AttemptedConnection flow : List.of(fromPod, toPod, fromOutside)) {
            assertThat(scene.nodes.refusalOfOutput("n1", flow, false))
                    .as(flow.toString())
                    .isPresent();
            assertThat(scene.nodes.refusalOfOutput("n1", flow, true))
                    .as(flow.toString())
                    .isEmpty();
        }
    }

    @Test
    void errorsOfConnectionsAlwaysPass() {
        put("p", "{'podSelector': {}, 'policyTypes': ['Ingress', 'Egress']}");
        AttemptedConnection error =
                new AttemptedConnection(scene.address("y/a", false), scene.address("x/a", false), 1, 0);

        assertThat(scene.nodes.refusal(error, scene.ends("y/a", "x/a"), Field.RELATED, false))
                .isEmpty();
        assertThat(scene.nodes.refusal(error, scene.ends("y/a", "x/a"), Nodes.NEW, false))
                .isPresent();
    }
}
