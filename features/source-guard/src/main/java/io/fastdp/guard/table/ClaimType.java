package io.fastdp.guard.table;

import java.util.Locale;

/** The ways in which a container can claim an address. */
public enum ClaimType {
    /** The source MAC address of any frame. */
    MAC,
    /** The sender's addresses in an ARP message. */
    ARP,
    /** The source or the advertised target of an IPv6 neighbour discovery message. */
    NDP,
    /** The source of an ICMP redirect, which a container obeys only if it comes from its gateway's address. */
    REDIRECT;

    /** The name in metrics and in the report. */
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}
