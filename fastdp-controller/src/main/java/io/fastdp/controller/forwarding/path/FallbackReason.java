package io.fastdp.controller.forwarding.path;

import java.util.Locale;

/**
 * The reason why a connection does not use the fast datapath and falls back to sleeve. Immutable.
 *
 * @param kind the reason code, for metrics and the report
 * @param text shown to people, with details
 */
public record FallbackReason(Kind kind, String text) {
    /** The reason codes. */
    public enum Kind {
        /** This node has no datapath. */
        NO_DATAPATH,
        /** The peer does not offer it, or cannot be addressed there. */
        NOT_OFFERED,
        /** Frames must be encrypted, and the kernel cannot do so. */
        ENCRYPTION,
        /** No heartbeat has been acknowledged yet. */
        UNPROVED,
        /** The peer reports that our frames do not arrive. */
        NOT_RECEIVED,
        /** No heartbeat of the peer arrives. */
        SILENCE,
        /** The path does not carry the smallest MTU of IPv6. */
        TOO_SMALL,
        /** Heartbeats do not pass, and a router between the nodes translates their addresses. */
        NAT;

        /** The label in the metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static FallbackReason nat(boolean encrypted) {
        return new FallbackReason(Kind.NAT, "NAT between the nodes does not pass " + (encrypted ? "ESP" : "VXLAN"));
    }

    /** The path MTU is below the minimum that IPv6 needs. */
    public static FallbackReason tooSmall(int carried, int needed) {
        return new FallbackReason(
                Kind.TOO_SMALL, "the path carries packets of " + carried + " octets, and IPv6 needs " + needed);
    }
}
