package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.IpProtocols;
import io.fastdp.policy.Nodes.Ends;
import io.fastdp.policy.VectorCasesTest.Case;
import io.fastdp.policy.VectorCasesTest.Scene;
import io.fastdp.policy.table.Field;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Established connections while policies and pods change. */
class ConnectionScriptsTest {
    /** A connection with the places of its ends. */
    private record Connection(AttemptedConnection flow, int from, Ends ends) {
        Connection reversed() {
            return new Connection(
                    new AttemptedConnection(flow.destination(), flow.source(), flow.protocol(), from),
                    flow.port(),
                    new Ends(ends.destinationNode(), ends.toPod(), ends.sourceNode(), ends.fromPod()));
        }
    }

    static Stream<Arguments> scripts() {
        return StreamSupport.stream(
                        VectorCasesTest.VECTORS.get("connection_scripts").spliterator(), false)
                .flatMap(script -> Stream.of(false, true).map(strict -> Arguments.of(new Case(script), strict)));
    }

    @ParameterizedTest(name = "{0}, strict: {1}")
    @MethodSource("scripts")
    void connectionsContinueOrEndAsExpected(Case script, boolean strict) {
        Scene scene = new Scene(VectorCasesTest.VECTORS
                .get("worlds")
                .get(script.json().get("world").asString()));
        scene.nodes.sync();
        Map<String, Connection> named = new HashMap<>();
        Set<AttemptedConnection> tracked = new HashSet<>();
        List<String> wrong = new ArrayList<>();

        for (JsonNode event : script.json().get("events")) {
            boolean passes;
            switch (event.get("type").asString()) {
                case "ops" -> {
                    event.get("ops").forEach(op -> scene.world.apply(VectorCasesTest.map(op)));
                    Set<InetAddress> released = scene.nodes.sync();
                    PolicyEvaluator evaluator = scene.nodes.states().get(0).evaluator();
                    tracked.removeIf(flow -> released.contains(flow.source())
                            || released.contains(flow.destination())
                            || (strict && !evaluator.explain(flow).allowed()));
                    continue;
                }
                case "open" -> {
                    Connection opened = connection(scene, event);
                    named.put(event.get("conn").asString(), opened);
                    passes = passes(scene, opened, tracked, true);
                }
                default -> {
                    Connection connection = named.get(event.get("conn").asString());
                    boolean reply = event.get("dir").asString().equals("reply");
                    passes = passes(scene, reply ? connection.reversed() : connection, tracked, false);
                }
            }
            String expected = event.path(strict ? "expect_strict" : "expect_sticky")
                    .asString(event.path("expect").asString());
            if (passes != expected.equals("A")) {
                wrong.add(event + " passes: " + passes);
            }
        }

        assertThat(wrong).isEmpty();
    }

    private static Connection connection(Scene scene, JsonNode event) {
        String source = event.get("src").asString();
        String destination = event.get("dst").asString();
        int protocol = event.get("proto").asString().equals("TCP") ? 6 : 17;
        AttemptedConnection flow = new AttemptedConnection(
                scene.address(source, false),
                scene.address(destination, false),
                protocol,
                event.get("port").asInt());
        return new Connection(flow, Nodes.CLIENT_PORT, scene.ends(source, destination));
    }

    /** Sends one packet; connection tracking adds a new connection if it passes. */
    private static boolean passes(Scene scene, Connection connection, Set<AttemptedConnection> tracked, boolean opens) {
        // Each TCP connection has a port of its own at the client; with UDP the same one may be used again.
        boolean known = (!opens || connection.flow().protocol() != IpProtocols.TCP)
                && (tracked.contains(connection.flow())
                        || tracked.stream().anyMatch(flow -> isReply(connection.flow(), flow)));
        boolean passes = scene.nodes
                .refusal(
                        connection.flow(),
                        connection.from(),
                        connection.ends(),
                        known ? Field.ESTABLISHED : Nodes.NEW,
                        opens)
                .isEmpty();
        if (passes && !known) {
            tracked.add(connection.flow());
        }
        return passes;
    }

    private static boolean isReply(AttemptedConnection packet, AttemptedConnection flow) {
        return packet.port() == Nodes.CLIENT_PORT
                && packet.protocol() == flow.protocol()
                && packet.source().equals(flow.destination())
                && packet.destination().equals(flow.source());
    }
}
