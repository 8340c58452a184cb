package io.fastdp.sleeve.vectors;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.SessionKey;
import io.fastdp.sleeve.wire.SpecialFrame;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** One entry of a vector file: octets and the values that they encode. */
public record SleeveVector(String name, JsonNode inputs, String hex) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The entries of {@code vectors/<file>.json}. */
    public static List<SleeveVector> in(String file) {
        String path = "/vectors/" + file + ".json";
        try (InputStream in = SleeveVector.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new NoSuchElementException("no resource " + path);
            }
            return stream(JSON.readTree(in))
                    .map(node -> new SleeveVector(
                            node.get("name").asString(),
                            node.get("inputs"),
                            node.get("hex").asString()))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Stream<JsonNode> stream(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    public byte[] octets() {
        return HexFormat.of().parseHex(hex);
    }

    public byte[] octets(String input) {
        return octets(inputs.get(input));
    }

    public static byte[] octets(JsonNode hex) {
        return HexFormat.of().parseHex(hex.asString());
    }

    public boolean is(String input) {
        return inputs.path(input).asBoolean();
    }

    public SessionKey key() {
        return SessionKey.of(octets("session_key"));
    }

    /** A name, with or without colons. */
    public static PeerName peer(JsonNode name) {
        return PeerName.of(Long.parseLong(name.asString().replace(":", ""), 16));
    }

    /** A frame from router to router as described in a capture. */
    public static SpecialFrame special(JsonNode frame) {
        String[] kind = frame.get("kind").asString().split(" ", -1);
        return switch (kind[0]) {
            case "heartbeat" -> SpecialFrame.heartbeat(Long.parseUnsignedLong(kind[1], 16));
            case "fragtest" -> SpecialFrame.FRAGMENTATION_TEST;
            case "mtu-probe" -> SpecialFrame.probe(Integer.parseInt(kind[1]));
            default -> throw new AssertionError(kind[0]);
        };
    }

    @Override
    public String toString() {
        return name;
    }
}
