package io.fastdp.netlink.nft;

import io.fastdp.netlink.IpVersion;
import java.util.Locale;
import java.util.Optional;

/**
 * The address family of an nftables table, which determines the packets that it handles ({@code NFPROTO_} of
 * linux/netfilter.h).
 */
public enum NftFamily {
    /** IPv4 and IPv6. */
    INET(1),
    /** IPv4. */
    IP(2),
    ARP(3),
    /** All packets of a device. */
    NETDEV(5),
    /** Frames that cross a Linux bridge. */
    BRIDGE(7),
    /** IPv6. */
    IP6(10);

    private final int number;

    NftFamily(int number) {
        this.number = number;
    }

    /** The family that handles only this IP version. */
    public static NftFamily of(IpVersion version) {
        return version == IpVersion.IPV4 ? IP : IP6;
    }

    int number() {
        return number;
    }

    static Optional<NftFamily> of(int number) {
        for (NftFamily family : values()) {
            if (family.number == number) {
                return Optional.of(family);
            }
        }
        return Optional.empty();
    }

    /** As the program nft writes it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
