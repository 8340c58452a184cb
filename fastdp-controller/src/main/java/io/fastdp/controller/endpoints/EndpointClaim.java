package io.fastdp.controller.endpoints;

import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * A peer's gossiped announcement that a MAC address is on its bridge, or the withdrawal of that announcement. A peer
 * makes claims only for itself. It gives a new claim a higher version than any that it has seen for that address, so of
 * two claims the one with the higher version is the later one. Immutable.
 *
 * <p>A claim on {@link MacAddress#ZERO} is about the peer itself: it says that the peer is present, or has left
 * permanently. Such a claim carries the peer's {@linkplain #mtu MTU} instead of IP addresses. The MTU is encoded as an
 * IPv4 address, so that agents without this feature still store and relay it.
 *
 * @param peer the peer that makes the claim
 * @param mac the claimed address
 * @param version milliseconds since 1970 in the upper 48 bits, a counter in the lower 16; compared unsigned
 * @param present whether the address is there; false is a withdrawal
 * @param addresses known IP addresses of the interface; empty in a withdrawal
 */
public record EndpointClaim(
        PeerName peer, MacAddress mac, long version, boolean present, ImmutableSet<InetAddress> addresses) {

    private static final int COUNTER_BITS = 16;

    /** The size of packets that every host must accept, by RFC 791. */
    private static final int MIN_MTU = 576;

    private static final int MAX_MTU = 65_535;

    /** The peer and address of a claim. */
    record Key(PeerName peer, MacAddress mac) {}

    Key key() {
        return new Key(peer, mac);
    }

    /** Whether the claim is about the peer itself and carries its MTU, rather than a container's addresses. */
    public boolean isAboutPeer() {
        return mac.isZero();
    }

    /** Encodes the MTU of a peer's containers as the address list of a claim about the peer. */
    static ImmutableSet<InetAddress> encodeMtu(OptionalInt mtu) {
        return mtu.isPresent() ? ImmutableSet.of(InetAddresses.fromInteger(mtu.getAsInt())) : ImmutableSet.of();
    }

    /**
     * The MTU that a peer's own paths allow, from a claim about the peer, clamped to a valid range; empty if the claim
     * has none.
     */
    OptionalInt mtu() {
        return addresses.stream()
                .mapToInt(InetAddresses::coerceToInteger)
                .map(announced -> Math.clamp(announced, MIN_MTU, MAX_MTU))
                .min();
    }

    /** Whether this claim replaces another one with the same key. All peers break ties in the same way. */
    boolean supersedes(EndpointClaim other) {
        int byVersion = Long.compareUnsigned(version, other.version);
        if (byVersion != 0) {
            return byVersion > 0;
        }
        return present == other.present ? inOrder(addresses).compareTo(inOrder(other.addresses)) > 0 : other.present;
    }

    private static String inOrder(ImmutableSet<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).sorted().collect(Collectors.joining(" "));
    }

    /** The lowest version of a claim made at this time. */
    static long versionAt(long epochMillis) {
        return epochMillis << COUNTER_BITS;
    }

    long epochMillis() {
        return epochMillis(version);
    }

    static long epochMillis(long version) {
        return version >>> COUNTER_BITS;
    }
}
