package io.fastdp.policy.enforcement;

/** What the {@link PolicyEnforcer} of a node is doing. */
enum Phase {
    /** The API server or the host has not answered yet. */
    WAITING,
    /** The cluster has no policies. */
    IDLE,
    /** Another controller enforces them. */
    OTHER,
    ENFORCING
}
