package io.fastdp.policy.explain;

/** What the caller knows about the translation of a connection's destination. The agent does not watch Services. */
public enum DestinationNat {
    NONE,
    /** The destination is the pod that a Service has chosen. */
    DONE,
    /** The same for an outside client, whose address this node has replaced by the source, which is its bridge's address. */
    FORWARDED,
    /** The kernel will replace the destination, which is a NodePort, a hostPort or an external address of a Service. */
    PENDING
}
