package io.fastdp.flows.history;

import java.util.Optional;

/**
 * The connections of one flow that had the same outcome. Each retransmission of a blocked connection's first packet
 * counts as a connection. Immutable.
 *
 * @param refusal why the last connection was blocked, if a network policy did that
 */
public record FlowRow(RecordedFlow flow, boolean isBlocked, SeenBy seenBy, Tally tally, Optional<Refusal> refusal) {
    public FlowRow(RecordedFlow flow, boolean isBlocked, SeenBy seenBy, Tally tally) {
        this(flow, isBlocked, seenBy, tally, Optional.empty());
    }

    /** Which end's node has counted the connections. The order of the constants is part of the stored format. */
    public enum SeenBy {
        /** The sender's node, or a node that only forwards the connections. */
        SENDER,
        RECEIVER,
        BOTH
    }
}
