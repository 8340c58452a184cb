package io.fastdp.controller.attach;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.Link;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the agent records about a port that a virtual machine can arrive at or leave (ADR 75). The container passes the addresses on to its
 * guest, so its interface does not show them. Immutable.
 *
 * @param addresses the fixed addresses of a launcher pod; otherwise none
 */
public record GuestPort(MacAddress mac, Set<InetAddress> addresses, State state) {
    private static final Pattern WORD = Pattern.compile("(standby|active|vacant)=(\\p{XDigit}{2}(:\\p{XDigit}{2}){5})");

    /** Whether the port speaks for the guest. */
    public enum State {
        /** The guest runs on another node. The port's frames are dropped until a RARP arrives from it. */
        STANDBY,
        /** The node announces the guest's MAC address. */
        ACTIVE,
        /** The guest has left, or is nowhere. Its next frame makes the port active. */
        VACANT;

        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Why a new interface may get a guest. */
    public enum Role {
        /** It asks for a MAC address and for no IP address. */
        MAC_ONLY,
        /** It belongs to the only launcher pod of a virtual machine with a fixed address. */
        FIRST_LAUNCHER,
        /** Its launcher pod shares the fixed address with another one. */
        SECOND_LAUNCHER
    }

    /** Chooses the state of a new port, and enforces it before the port's first frame. Thread-safe; blocks on the kernel. */
    public interface Admission {
        /** Treats all ports as ordinary ones. */
        Admission NONE = (port, mac, addresses, role) -> Optional.empty();

        Optional<State> admit(Link port, MacAddress mac, Set<InetAddress> addresses, Role role);
    }

    public GuestPort {
        addresses = Set.copyOf(addresses);
    }

    /** Reads the record in a port's alias. */
    public static Optional<GuestPort> of(Link port) {
        return PortAlias.read(port, PortAlias.Word.GUEST)
                .map(WORD::matcher)
                .filter(Matcher::matches)
                .map(word -> {
                    MacAddress mac = MacAddress.parse(word.group(2));
                    return new GuestPort(
                            mac,
                            Attachment.recordedAddresses(port, mac),
                            State.valueOf(word.group(1).toUpperCase(Locale.ROOT)));
                });
    }

    /** Returns the record for an attachment. A repeated one keeps the port's state. */
    static Optional<GuestPort> admit(Link port, InterfaceRequest request, Admission admission) {
        return of(port).or(() -> request.guest()
                .flatMap(role -> request.mac()
                        .flatMap(mac -> admission
                                .admit(port, mac, request.ipAddresses(), role)
                                .map(state -> new GuestPort(mac, request.ipAddresses(), state)))));
    }

    /** Returns the alias that a port has in another state. */
    public String aliasIn(State next, Link port) {
        return PortAlias.with(port, PortAlias.Word.GUEST, new GuestPort(mac, addresses, next).word());
    }

    String word() {
        return state.code() + "=" + mac;
    }

    public boolean isActive() {
        return state == State.ACTIVE;
    }

    /** Whether the address belongs to a guest that is not here, so that this node must not announce it. */
    boolean withholds(MacAddress address) {
        return !isActive() && mac.equals(address);
    }

    public boolean isOnStandby() {
        return state == State.STANDBY;
    }
}
