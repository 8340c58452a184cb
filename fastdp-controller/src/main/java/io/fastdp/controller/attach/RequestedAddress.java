package io.fastdp.controller.attach;

import io.fastdp.ipam.address.Cidr;
import java.net.Inet4Address;
import java.util.Optional;

/**
 * The IP address requested for an interface: one that another program assigned, a specific one, or any free one.
 * Immutable.
 */
public sealed interface RequestedAddress {
    /**
     * An address that another program assigned; the allocator is not asked.
     *
     * @param address with its prefix length
     * @param launcher present for the fixed address of a pod that runs a virtual machine
     */
    record Given(Cidr address, Optional<Launcher> launcher) implements RequestedAddress {
        public Given(Cidr address) {
            this(address, Optional.empty());
        }
    }

    /**
     * What a launcher pod gets beside its address.
     *
     * @param gateway the address that all nodes answer, in place of this node's own
     */
    record Launcher(GuestPort.Role role, Optional<Inet4Address> gateway) {}

    /**
     * One particular address.
     *
     * @param address with its prefix length
     * @param evenLater whether it is used at once, and claimed when its owner can be asked
     */
    record Fixed(Cidr address, boolean evenLater) implements RequestedAddress {}

    /**
     * A free address.
     *
     * @param subnet the subnet to allocate from; if absent, the default subnet
     */
    record Free(Optional<Cidr> subnet) implements RequestedAddress {}

    /** A free address of the default subnet. */
    Free ANY = new Free(Optional.empty());

    /**
     * Reads {@code ADDRESS/LENGTH}, {@code ip:ADDRESS/LENGTH}, {@code net:SUBNET}, {@code net:default}.
     *
     * @throws IllegalArgumentException with one line for anything else
     */
    static RequestedAddress parse(String text) {
        if (text.equals("net:default")) {
            return ANY;
        }
        if (text.startsWith("net:")) {
            return new Free(
                    Optional.of(Cidr.parse(text.substring("net:".length())).network()));
        }
        String address = text.startsWith("ip:") ? text.substring("ip:".length()) : text;
        if (address.matches("[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*(/\\d+)?")) {
            throw new IllegalArgumentException("invalid CIDR address: " + address
                    + " is an IPv6 address; give the IPv4 address from which it is derived, as 'fastdp ps' shows it");
        }
        if (address.matches("[0-9.]+")) {
            throw new IllegalArgumentException(
                    "invalid CIDR address: " + address + " lacks the length of its network, as in " + address + "/12");
        }
        return new Fixed(Cidr.parse(address), true);
    }

    /** The address or the subnet; empty for any address of the default subnet. */
    static Optional<Cidr> named(RequestedAddress wanted) {
        return switch (wanted) {
            case Given given -> Optional.of(given.address());
            case Fixed fixed -> Optional.of(fixed.address());
            case Free free -> free.subnet();
        };
    }
}
