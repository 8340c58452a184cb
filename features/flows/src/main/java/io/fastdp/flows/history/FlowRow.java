package io.fastdp.flows.history;

/** The connections of one flow that had the same outcome. A blocked connection counts with each retransmission. Immutable. */
public record FlowRow(Flow flow, boolean isBlocked, SeenBy seenBy, Tally tally) {
    /** Whose node has counted. The order is part of the format. */
    public enum SeenBy {
        /** Also a node that only forwards the connection. */
        SENDER,
        RECEIVER,
        BOTH
    }
}
