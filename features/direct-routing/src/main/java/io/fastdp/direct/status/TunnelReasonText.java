package io.fastdp.direct.status;

import io.fastdp.direct.path.TunnelReason;

/**
 * Describes to people why packets use the tunnel although direct routing is turned on. No description contains the word
 * "direct", because scripts search {@code fastdp status connections} for it. Pure.
 */
public final class TunnelReasonText {
    private TunnelReasonText() {}

    /** Returns a clause without a final full stop. */
    public static String of(TunnelReason reason) {
        return switch (reason) {
            case NO_LINUX_BRIDGE -> "this node has no Linux bridge";
            case NO_ADDRESS_RANGE -> "address allocation is off";
            case WEAVE_NPC -> "weave-npc filters this node's traffic";
            case KERNEL_ERROR -> "the kernel refused the setup";
            case NO_PROBE_ADDRESS -> "no address for probes is allocated yet";
            case ENCRYPTED -> "the connection is encrypted";
            case OTHER_SEGMENT -> "the peer is not on this node's Ethernet segment";
            case NOT_OFFERED -> "the peer has not offered a route";
            case PROBING -> "the first probes are under way";
            case PROBES_LOST -> "probes get no reply";
            case STATEFUL_FILTER -> "a stateful filter is between the nodes";
            case HOST_IPSEC -> "an IPsec policy of this host covers the peer";
        };
    }
}
