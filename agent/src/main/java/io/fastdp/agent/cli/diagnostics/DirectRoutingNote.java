package io.fastdp.agent.cli.diagnostics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The note of {@code fastdp doctor} that this node could use direct routing. That is advice, and not a fault.
 * Immutable.
 *
 * @param peers the nodes on this node's Ethernet segment to which traffic is not encrypted; none if there is no note
 */
record DirectRoutingNote(List<String> peers) {
    static final DirectRoutingNote NONE = new DirectRoutingNote(List.of());

    private static final String ADVICE =
            "if pod addresses may appear on that segment, start the agents with --direct-routing (DIRECT_ROUTING=1)";

    /** Returns the lines of the note, or nothing. */
    String text() {
        return peers.isEmpty() ? "" : "note: " + what() + "\n    fix: " + ADVICE + "\n";
    }

    /** Returns the fields of the note's JSON form, if there is a note. */
    Optional<Map<String, Object>> fields() {
        if (peers.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("what", what());
        fields.put("toDo", ADVICE);
        fields.put("peers", peers);
        return Optional.of(fields);
    }

    private String what() {
        return (peers.size() == 1 ? "1 other node is" : peers.size() + " other nodes are")
                + " on this node's Ethernet segment, where pod traffic could be routed without a tunnel, which is faster";
    }
}
