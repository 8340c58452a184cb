package io.fastdp.agent.nodes;

import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * All members of the network, as one of them sees them: the document of {@code GET /status/nodes}. Immutable.
 *
 * @param differences one sentence for each setting or Docker network on which the members disagree
 */
public record NodeTable(List<Row> nodes, List<String> differences) implements JsonRecord {
    public static final String PATH = "/status/nodes";
    public static final NodeTable EMPTY = new NodeTable(List.of(), List.of());

    public enum State {
        /** It is in the mesh, and has answered. */
        UP,
        /** It is in the mesh, but has not said how it is. */
        UNKNOWN,
        /** It is not in the mesh. */
        ABSENT
    }

    /** How this node's frames reach a member. */
    public enum Path {
        SELF,
        FASTDP,
        SLEEVE,
        RELAYED,
        NONE
    }

    /**
     * One member.
     *
     * @param name its nickname, or its peer name if it has none
     * @param lastContact present for an absent member, unless this node has never seen it
     * @param encrypted present if the two nodes are connected to each other
     * @param problems the worst comes first
     */
    public record Row(
            String name,
            String peer,
            Optional<String> address,
            @JsonCode(ifUnknown = "UNKNOWN") State state,
            Optional<Instant> lastContact,
            @JsonCode(ifUnknown = "NONE") Path path,
            Optional<Boolean> encrypted,
            Optional<String> version,
            Optional<Integer> containers,
            List<String> problems)
            implements JsonRecord {}

    public boolean needsAttention() {
        return nodes.stream().anyMatch(row -> !row.problems().isEmpty());
    }
}
