package io.fastdp.netlink;

/** Values of an Ethernet frame's type field ({@code ETH_P_} of linux/if_ether.h). */
public final class EtherTypes {
    public static final int IPV4 = 0x0800;
    public static final int ARP = 0x0806;
    public static final int RARP = 0x8035;
    public static final int IPV6 = 0x86dd;

    private EtherTypes() {}
}
