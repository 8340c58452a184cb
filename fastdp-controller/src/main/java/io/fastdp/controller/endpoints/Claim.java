package io.fastdp.controller.endpoints;

import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * A peer's statement about one MAC address: it is on this peer's bridge, or has left it. Only the peer itself makes
 * such claims, and gives each a higher version than any claim on that address that it has seen; so of two claims the
 * one with the higher version is the later one. Immutable.
 *
 * <p>The address {@link MacAddress#ZERO} stands for the peer as a whole: present, or gone for good. Instead of IP
 * addresses such a claim lists {@linkplain #mtu an MTU}, in a form that agents without this feature keep and relay.
 *
 * @param peer the peer that claims
 * @param mac the claimed address
 * @param version milliseconds since 1970 in the upper 48 bits, a counter in the lower 16; compared unsigned
 * @param present whether the address is there; false is a withdrawal
 * @param addresses known IP addresses of the interface; empty in a withdrawal
 */
public record Claim(PeerName peer, MacAddress mac, long version, boolean present, ImmutableSet<InetAddress> addresses) {

    private static final int COUNTER_BITS = 16;

    /** The size of packets that every host must accept, by RFC 791. */
    private static final int SMALLEST_MTU = 576;

    private static final int LARGEST_MTU = 65_535;

    /** The peer and address of a claim. */
    record Key(PeerName peer, MacAddress mac) {}

    Key key() {
        return new Key(peer, mac);
    }

    /** Whether it is about the whole peer and lists its MTU, instead of addresses of a container. */
    public boolean isAboutPeer() {
        return mac.isZero();
    }

    /** The address list of a claim about a whole peer, which carries the MTU of its containers. */
    static ImmutableSet<InetAddress> listing(OptionalInt mtu) {
        return mtu.isPresent() ? ImmutableSet.of(InetAddresses.fromInteger(mtu.getAsInt())) : ImmutableSet.of();
    }

    /**
     * The MTU that a peer's own paths allow, from a claim about the whole peer; limited to sensible values, and empty
     * if not given.
     */
    OptionalInt mtu() {
        return addresses.stream()
                .mapToInt(InetAddresses::coerceToInteger)
                .map(said -> Math.max(SMALLEST_MTU, Math.min(said, LARGEST_MTU)))
                .min();
    }

    /** Whether this claim replaces another one with the same key. All peers break ties alike. */
    boolean supersedes(Claim other) {
        int byVersion = Long.compareUnsigned(version, other.version);
        if (byVersion != 0) {
            return byVersion > 0;
        }
        return present == other.present ? inOrder(addresses).compareTo(inOrder(other.addresses)) > 0 : other.present;
    }

    private static String inOrder(ImmutableSet<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).sorted().collect(Collectors.joining(" "));
    }

    /** Whether this claim locates the address, rather than one of another peer. */
    boolean wins(Claim other) {
        int byVersion = Long.compareUnsigned(version, other.version);
        return byVersion != 0 ? byVersion > 0 : peer.compareTo(other.peer) < 0;
    }

    /** The lowest version of a claim made at this time. */
    static long versionAt(long epochMillis) {
        return epochMillis << COUNTER_BITS;
    }

    long epochMillis() {
        return version >>> COUNTER_BITS;
    }
}
