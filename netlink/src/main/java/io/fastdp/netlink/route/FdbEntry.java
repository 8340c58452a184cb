package io.fastdp.netlink.route;

import io.fastdp.netlink.MacAddress;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * An entry of a Linux bridge's forwarding table. Immutable.
 *
 * @param port the bridge port by which frames to {@code mac} leave
 * @param state a {@code NUD_*} state: {@link #STATIC}, {@link #LOCAL} or {@link #LEARNT}
 * @param flags {@code NTF_*} of {@code linux/neighbour.h}
 * @param master the bridge; absent if the entry is in a device's own forwarding table ({@code NTF_SELF})
 * @param vlan the VLAN id, if the entry has one. For one address, the kernel keeps an entry without a VLAN and an entry
 *     for each VLAN of the port
 */
public record FdbEntry(
        LinkIndex port, MacAddress mac, int state, int flags, Optional<LinkIndex> master, OptionalInt vlan) {
    /** {@code NUD_PERMANENT}: the address of the port itself; frames to it go to this host. */
    public static final int LOCAL = 0x80;
    /** {@code NUD_NOARP}: set by an administrator; does not age. */
    public static final int STATIC = 0x40;
    /** {@code NUD_REACHABLE}: learnt, or announced by a control plane. */
    public static final int LEARNT = 2;

    static final int NTF_MASTER = 4;

    /** An entry that does not age, but which the bridge moves when a frame from the address arrives at another port. */
    public static FdbEntry stat(LinkIndex port, MacAddress mac) {
        return new FdbEntry(port, mac, STATIC, NTF_MASTER, Optional.empty(), OptionalInt.empty());
    }

    /** The port's own address. */
    public boolean isLocal() {
        return (state & LOCAL) != 0;
    }

    public boolean isStatic() {
        return (state & STATIC) != 0;
    }
}
