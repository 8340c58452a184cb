package io.fastdp.controller.config;

/**
 * Whether fastdp is the containers' main network, or an additional one beside another CNI plugin (ADR 54). All nodes
 * of a network have the same role.
 */
public enum NetworkRole {
    /** The host is the containers' gateway, and the agent enforces network policies. */
    PRIMARY,
    /**
     * A layer 2 segment between containers, {@code --secondary}. The host has no address in it, and neither accepts
     * nor routes its packets.
     */
    SECONDARY;

    /**
     * The default address range of a secondary network. It lies in the benchmarking range of RFC 2544, because
     * clusters, clouds, Docker and Tailscale draw theirs from RFC 1918 and RFC 6598.
     */
    public static final String SECONDARY_RANGE = "198.18.0.0/16";
}
