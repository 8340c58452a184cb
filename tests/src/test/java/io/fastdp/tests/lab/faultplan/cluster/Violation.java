package io.fastdp.tests.lab.faultplan.cluster;

/** A broken invariant. */
public record Violation(Kind kind, String detail) {
    /** {@code FaultInvariantsIT} provokes each kind. */
    public enum Kind {
        UNREACHABLE,
        LARGE_DATAGRAM,
        TCP_TRANSFER,
        MULTICAST,
        GATEWAY,
        MTU,
        STALLED_CONNECTION,
        LOSS,
        ISOLATION,
        CLEARTEXT,
        STRANGER,
        OPEN_PORT,
        NAME,
        GUEST,
        FLOW_HISTORY,
        ATTACH_REFUSED,
        LEAKED_ADDRESS,
        UNRECORDED_ADDRESS,
        DUPLICATE_ADDRESS,
        UNAVAILABLE_ADDRESS,
        UNRECLAIMED_RANGE,
        OVERLAY,
        DIRECT_ROUTING,
        EBPF,
        STALE_ENTRY,
        UNGUARDED_ADDRESS,
        DOCTOR,
        MEMBERS,
        INVITATION,
        LOG,
        GROWTH,
        RESET_LEFTOVER,
        AGENT_EXIT,
        NO_ANSWER
    }

    @Override
    public String toString() {
        return kind + ": " + detail;
    }
}
