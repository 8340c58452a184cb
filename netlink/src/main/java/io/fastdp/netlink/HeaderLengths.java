package io.fastdp.netlink;

/** The lengths of packet headers in bytes, without VLAN tags, options or extension headers. */
public final class HeaderLengths {
    public static final int ETHERNET_HEADER = 14;
    public static final int IPV4_HEADER = 20;
    public static final int IPV6_HEADER = 40;
    public static final int TCP_HEADER = 20;
    public static final int UDP_HEADER = 8;
    public static final int ICMP_HEADER = 8;
    public static final int VXLAN_HEADER = 8;

    private HeaderLengths() {}
}
