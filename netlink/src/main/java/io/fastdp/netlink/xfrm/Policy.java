package io.fastdp.netlink.xfrm;

import java.net.InetAddress;
import java.util.Locale;

/**
 * An IPsec policy that requires ESP in transport mode for UDP traffic to one port. Immutable.
 *
 * <p>The kernel may use any security association that has the policy's request id. While there is none, the kernel
 * sends no matching packet. It also drops matching packets that arrive without ESP. An {@code optional} policy lets
 * packets pass without ESP. If several policies match a packet, the one with the longest prefixes applies.
 *
 * @param direction the traffic direction to which the policy applies
 * @param source the sending hosts
 * @param destination the receiving hosts
 * @param destinationPort UDP port at the destination
 * @param optional whether packets without ESP pass, too
 * @param reqId the request id of the associations to use
 */
public record Policy(
        Direction direction, Network source, Network destination, int destinationPort, boolean optional, int reqId) {

    /** Checks that both networks are of one family. */
    public Policy {
        if (Network.bits(source.first()) != Network.bits(destination.first())) {
            throw new IllegalArgumentException(source + " and " + destination + " are of different families");
        }
    }

    /** A policy for packets from one host to another. */
    public static Policy between(
            Direction direction, InetAddress source, InetAddress destination, int destinationPort, int reqId) {
        return new Policy(direction, Network.of(source), Network.of(destination), destinationPort, false, reqId);
    }

    /** Whether it names both hosts. */
    public boolean isBetweenHosts() {
        return source.isOneHost() && destination.isOneHost();
    }

    @Override
    public String toString() {
        return "policy " + direction.name().toLowerCase(Locale.ROOT) + " " + source + " -> " + destination
                + " udp port " + destinationPort + (optional ? " optional" : "");
    }
}
