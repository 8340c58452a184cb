package io.fastdp.odp;

/** The flags of a {@link TunnelKey}, in the order in which {@code ovs-dpctl} prints them. */
public enum TunnelFlag {
    /** Operations and management frame ({@code OVS_TUNNEL_KEY_ATTR_OAM}). */
    OAM(0x1),
    /** Do not fragment the outer packet ({@code OVS_TUNNEL_KEY_ATTR_DONT_FRAGMENT}). */
    DONT_FRAGMENT(0x2),
    /** The outer UDP checksum is there ({@code OVS_TUNNEL_KEY_ATTR_CSUM}). */
    CSUM(0x4),
    /** There is a tunnel id ({@code OVS_TUNNEL_KEY_ATTR_ID}). */
    KEY(0x8),
    /** Metadata comes from a bridge's VLAN tunnel ({@code OVS_TUNNEL_KEY_ATTR_IPV4_INFO_BRIDGE}). */
    INFO_BRIDGE(0x10);

    private final int bit;

    TunnelFlag(int bit) {
        this.bit = bit;
    }

    /** A bit of its own, for sets of flags in text; not part of any wire format. */
    int bit() {
        return bit;
    }
}
