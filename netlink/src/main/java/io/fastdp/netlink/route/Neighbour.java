package io.fastdp.netlink.route;

import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.Optional;

/**
 * An entry of the ARP or neighbour discovery table. Immutable.
 *
 * @param mac absent while the kernel resolves the address, or if that failed
 * @param state {@code NUD_*} of {@code linux/neighbour.h}
 * @param protocol the program that made it ({@code NDA_PROTOCOL}, 0 unspecified), so that it can recognise its own
 *     entries
 */
public record Neighbour(LinkIndex link, InetAddress address, Optional<MacAddress> mac, int state, int protocol) {
    /** {@code NUD_PERMANENT}: never resolved, never aged. */
    public static final int PERMANENT = 0x80;

    private static final int NUD_FAILED = 0x20;

    public static Neighbour permanent(LinkIndex link, InetAddress address, MacAddress mac, int protocol) {
        return new Neighbour(link, address, Optional.of(mac), PERMANENT, protocol);
    }

    /** Whether the kernel has asked for the address and got no answer. */
    public boolean hasFailed() {
        return (state & NUD_FAILED) != 0;
    }

    public boolean isPermanent() {
        return (state & PERMANENT) != 0;
    }
}
