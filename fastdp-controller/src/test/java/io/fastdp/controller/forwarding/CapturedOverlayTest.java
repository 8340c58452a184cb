package io.fastdp.controller.forwarding;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.forwarding.learning.FrameKind;
import io.fastdp.controller.forwarding.path.HeartbeatFrame;
import io.fastdp.controller.forwarding.plan.MatchBits;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.TunnelKey;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Compares frames that Weave Net sent on the fast datapath with those that this agent would send. */
class CapturedOverlayTest {
    private static final int VXLAN_HEADER = 8;
    private static final int MTU = 1376;
    private static final int SECOND = 0xc0d;
    private static final Map<Integer, Integer> SHORT_IDS = Map.of(1, 0x2d1, 2, SECOND, 3, 0x1d3);

    /**
     * A VXLAN packet between two nodes of the line.
     *
     * @param frame hexadecimal
     */
    private record Packet(int from, int to, long tunnelId, String frame) {
        static Packet parse(String line) {
            String[] words = line.split("[ >]", -1);
            // The 24 bits of the identifier are followed by an empty octet (RFC 7348, section 5).
            long id = Long.parseLong(words[3].substring(8, 14), 16);
            return new Packet(
                    Integer.parseInt(words[1]), Integer.parseInt(words[2]), id, words[3].substring(2 * VXLAN_HEADER));
        }

        byte[] octets() {
            return HexFormat.of().parseHex(frame);
        }

        MacAddress destination() {
            return MacAddress.of(Long.parseLong(frame.substring(0, 12), 16));
        }

        MacAddress source() {
            return MacAddress.of(Long.parseLong(frame.substring(12, 24), 16));
        }

        int type() {
            return Integer.parseInt(frame.substring(24, 28), 16);
        }

        boolean isHeartbeat() {
            return source().isZero();
        }

        /** Whether it entered the overlay at node 2. */
        boolean isOfSecond() {
            return TunnelId.of(tunnelId).source().value() == SECOND;
        }
    }

    @Test
    void relaysToThePeersThatWeaveNetRelaysTo() throws IOException {
        List<Packet> captured = capture();
        ForwardingFixture scene = ForwardingFixture.in("1-2 2-3", 2);
        scene.mesh("1-2 2-3", SHORT_IDS);
        captured.stream()
                .filter(packet -> packet.isOfSecond())
                .filter(packet -> !packet.isHeartbeat())
                .forEach(packet -> scene.on(new AgentEvent.LocalSeen(packet.source())));

        List<Packet> relayed = new ArrayList<>();
        for (Packet packet : captured) {
            if (packet.to() == 2 && !packet.isHeartbeat()) {
                relayed.addAll(sent(scene, packet));
            }
        }

        List<Packet> expected = captured.stream()
                .filter(packet -> packet.from() == 2)
                .filter(packet -> !packet.isOfSecond())
                .toList();
        assertThat(expected).hasSizeGreaterThan(30);
        assertThat(relayed).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void heartbeatsMatchWeaveNet() throws IOException {
        List<Packet> heartbeats = capture().stream().filter(Packet::isHeartbeat).toList();

        assertThat(heartbeats).hasSizeGreaterThan(8).allSatisfy(packet -> {
            long uid = ByteBuffer.wrap(packet.octets()).getLong(14);
            assertThat(packet.octets()).isEqualTo(HeartbeatFrame.encode(uid, MTU));
            assertThat(HeartbeatFrame.isValid(ByteBuffer.wrap(packet.octets()), uid))
                    .isTrue();
        });
    }

    @Test
    void tunnelIdsAndHeartbeatsOfAnySizeMatchWeaveNet() throws IOException {
        try (InputStream vectors = resource("fastdp.json")) {
            for (JsonNode vector : new ObjectMapper().readTree(vectors)) {
                JsonNode inputs = vector.get("inputs");
                byte[] octets = vector.get("name").asString().startsWith("tunnel-id")
                        ? ByteBuffer.allocate(8)
                                .putLong(id(
                                        inputs.get("src_short_id").asInt(),
                                        inputs.get("dst_short_id").asInt()))
                                .array()
                        : HeartbeatFrame.encode(
                                inputs.get("connection_uid").asLong(),
                                inputs.get("datapath_mtu").asInt());

                assertThat(octets)
                        .as(vector.get("name").asString())
                        .asHexString()
                        .isEqualToIgnoringCase(vector.get("hex").asString());
            }
        }
    }

    private static long id(int source, int destination) {
        return new TunnelId(ShortId.of(source), ShortId.of(destination)).value();
    }

    /** The packets that node 2 sends because of a packet, by its kernel's flows or its agent's handling of a miss. */
    private static List<Packet> sent(ForwardingFixture scene, Packet packet) {
        TunnelKey tunnel = TunnelKey.builder()
                .id(packet.tunnelId())
                .src(ForwardingFixture.underlay(packet.from()))
                .dst(ForwardingFixture.underlay(packet.to()))
                .ttl(64)
                .build();
        FrameKind kind = FrameKind.of(packet.type());
        FlowMatch key = FlowMatch.builder()
                .exact(new FlowKey.RecircId(0))
                .inPort(ForwardingFixture.VXLAN)
                .tunnel(tunnel, TunnelKey.exactIdAndAddresses())
                .exact(new FlowKey.Ethernet(packet.source(), packet.destination()))
                .etherType(packet.type())
                .build();
        MatchBits frame = MatchBits.of(key);
        List<Action> actions = new ArrayList<>();
        List<List<Action>> hits = scene.plan().flows().entrySet().stream()
                .filter(flow -> MatchBits.of(flow.getKey()).overlaps(frame))
                .map(flow -> flow.getValue().actions())
                .toList();
        hits.forEach(actions::addAll);
        if (hits.isEmpty()) {
            MissedFrame missed =
                    ForwardingFixture.missedFrame(ForwardingFixture.VXLAN, Optional.of(tunnel), kind, packet.octets());
            for (Effect effect : scene.on(new AgentEvent.FrameMissed(missed))) {
                if (effect instanceof Effect.SendFrame send) {
                    actions.addAll(send.actions());
                }
            }
        }
        return actions.stream()
                .filter(Action.SetTunnel.class::isInstance)
                .map(action -> ((Action.SetTunnel) action).tunnel())
                .map(to -> new Packet(2, to.dst().getAddress()[3] - 10, to.id(), packet.frame()))
                .toList();
    }

    private static List<Packet> capture() throws IOException {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(resource("line-vxlan.txt"), StandardCharsets.US_ASCII))) {
            return lines.lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(Packet::parse)
                    .toList();
        }
    }

    private static InputStream resource(String name) {
        return requireNonNull(CapturedOverlayTest.class.getResourceAsStream("/weave/" + name));
    }
}
