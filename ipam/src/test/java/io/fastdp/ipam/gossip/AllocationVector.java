package io.fastdp.ipam.gossip;

import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.election.AcceptedValue;
import io.fastdp.ipam.election.NodeId;
import io.fastdp.ipam.election.PaxosClaims;
import io.fastdp.ipam.election.ProposalId;
import io.fastdp.ipam.ring.Ring;
import io.fastdp.ipam.ring.RingEntry;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A test vector: bytes that Weave Net encoded, and the values in them. */
record AllocationVector(String name, JsonNode inputs, String hex) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The entries of {@code vectors/<file>.json}. */
    static Stream<AllocationVector> in(String file) {
        String path = "/vectors/" + file + ".json";
        try (InputStream in = AllocationVector.class.getResourceAsStream(path)) {
            if (in == null) {
                throw new NoSuchElementException("no resource " + path);
            }
            return stream(JSON.readTree(in))
                    .map(node -> new AllocationVector(
                            node.get("name").asString(),
                            node.get("inputs"),
                            node.get("hex").asString()))
                    .toList()
                    .stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    byte[] octets() {
        return HexFormat.of().parseHex(hex);
    }

    AllocationState state() {
        Map<PeerName, String> nickNames = new LinkedHashMap<>();
        inputs.get("nicknames")
                .properties()
                .forEach(entry -> nickNames.put(
                        PeerName.parse(entry.getKey()), entry.getValue().asString()));
        return new AllocationState(
                inputs.get("now").asLong(),
                nickNames,
                Optional.ofNullable(inputs.get("paxos")).map(AllocationVector::claims),
                Optional.ofNullable(inputs.get("ring")).map(AllocationVector::ring),
                DepartureNotice.NONE);
    }

    Span range() {
        return range(inputs);
    }

    private static Span range(JsonNode node) {
        return new Span(node.get("start_uint").asLong(), node.get("end_uint").asLong());
    }

    private static Ring ring(JsonNode node) {
        return new Ring(
                range(node),
                peer(node.get("peer")),
                peers(node.get("seeds")),
                stream(node.get("entries"))
                        .map(entry -> new RingEntry(
                                entry.get("token_uint").asLong(),
                                peer(entry.get("peer")),
                                entry.get("version").asLong(),
                                entry.get("free").asLong()))
                        .toList());
    }

    private static Map<NodeId, PaxosClaims> claims(JsonNode nodes) {
        Map<NodeId, PaxosClaims> claims = new LinkedHashMap<>();
        stream(nodes)
                .forEach(node -> claims.put(
                        nodeId(node, "node"),
                        new PaxosClaims(
                                proposal(node.get("promise")),
                                proposal(node.get("accepted")),
                                new AcceptedValue(
                                        peers(node.get("accepted_val").get("value")),
                                        proposal(node.get("accepted_val").get("origin"))))));
        return claims;
    }

    private static ProposalId proposal(JsonNode node) {
        return new ProposalId(node.get("round").asLong(), nodeId(node, "proposer"));
    }

    private static NodeId nodeId(JsonNode node, String prefix) {
        return new NodeId(
                peer(node.get(prefix + "_name")),
                PeerUid.parse(node.get(prefix + "_uid").asString()));
    }

    private static List<PeerName> peers(JsonNode names) {
        return stream(names).map(AllocationVector::peer).toList();
    }

    private static PeerName peer(JsonNode name) {
        return PeerName.parse(name.asString());
    }

    private static Stream<JsonNode> stream(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    @Override
    public String toString() {
        return name;
    }
}
