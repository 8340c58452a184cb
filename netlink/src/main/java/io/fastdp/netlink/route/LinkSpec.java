package io.fastdp.netlink.route;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The settings of a network interface that is to be created. They are complete, so that one netlink message creates the
 * interface. Immutable; the {@code with} methods return changed copies.
 *
 * @param name 1 to 15 bytes, as {@code IFNAMSIZ} allows
 * @param mac the MAC address; if absent, the kernel chooses one
 * @param mtu the MTU; if absent, the default for this kind of interface applies
 * @param master bridge or other master to join on creation
 * @param namespace the network namespace to create the interface in; if absent, that of the netlink socket
 */
public record LinkSpec(
        String name,
        LinkKind kind,
        Optional<MacAddress> mac,
        OptionalInt mtu,
        Optional<LinkIndex> master,
        Optional<NetworkNamespace> namespace,
        boolean up) {

    private static final int LONGEST_NAME = 15;

    public LinkSpec {
        if (!isValidName(name)) {
            throw new IllegalArgumentException(
                    "interface name \"" + name + "\" must have 1 to 15 bytes without space, slash or colon");
        }
    }

    /** The kernel's rule for interface names ({@code dev_valid_name}). */
    static boolean isValidName(String name) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        return bytes >= 1
                && bytes <= LONGEST_NAME
                && !name.equals(".")
                && !name.equals("..")
                && name.chars().noneMatch(c -> c == '/' || c == ':' || c <= ' ');
    }

    public static LinkSpec bridge(String name) {
        return of(name, new LinkKind.Plain("bridge"));
    }

    /** A link that drops all packets. */
    public static LinkSpec dummy(String name) {
        return of(name, new LinkKind.Plain("dummy"));
    }

    /** A WireGuard device, without a key or peers. */
    public static LinkSpec wireGuard(String name) {
        return of(name, new LinkKind.Plain("wireguard"));
    }

    public static LinkSpec vxlan(String name, int udpPort) {
        return of(name, new LinkKind.Vxlan(udpPort));
    }

    /** A veth pair; the peer's kind and master are ignored. */
    public static LinkSpec veth(String name, LinkSpec peer) {
        return of(name, new LinkKind.Veth(peer));
    }

    /** One end of a veth pair, to be handed to {@link #veth}. */
    public static LinkSpec peer(String name) {
        return of(name, new LinkKind.Plain("dummy"));
    }

    private static LinkSpec of(String name, LinkKind kind) {
        return new LinkSpec(
                name, kind, Optional.empty(), OptionalInt.empty(), Optional.empty(), Optional.empty(), false);
    }

    public LinkSpec withMac(MacAddress newMac) {
        return new LinkSpec(name, kind, Optional.of(newMac), mtu, master, namespace, up);
    }

    public LinkSpec withMtu(int bytes) {
        return new LinkSpec(name, kind, mac, OptionalInt.of(bytes), master, namespace, up);
    }

    public LinkSpec withMaster(LinkIndex newMaster) {
        return new LinkSpec(name, kind, mac, mtu, Optional.of(newMaster), namespace, up);
    }

    public LinkSpec inNamespace(NetworkNamespace newNamespace) {
        return new LinkSpec(name, kind, mac, mtu, master, Optional.of(newNamespace), up);
    }

    /** Set up as soon as it exists; the kernel refuses that (ENOTCONN) for the first end of a veth pair. */
    public LinkSpec started() {
        return new LinkSpec(name, kind, mac, mtu, master, namespace, true);
    }
}
