package io.fastdp.direct.path;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The addresses that one node announces, as far as direct packets may have them. Immutable.
 *
 * @param claims the node's claims, from which the rest is derived
 * @param digest is the same on all nodes that know the same claims, whatever their ranges
 * @param addresses the MAC address of each IP address in the ranges
 */
record Announcement(
        Map<MacAddress, EndpointClaim> claims, long digest, ImmutableMap<InetAddress, MacAddress> addresses) {
    static final Announcement NONE = new Announcement(Map.of(), 0, ImmutableMap.of());

    /** A direct packet names no container but by its IP address, so an address that two of them have is left out. */
    static Announcement of(Map<MacAddress, EndpointClaim> claims, ContainerRanges ranges) {
        Map<InetAddress, MacAddress> addresses = new HashMap<>();
        Set<InetAddress> shared = new HashSet<>();
        long digest = 0;
        for (EndpointClaim claim : claims.values()) {
            for (InetAddress address : claim.isAboutPeer() ? Set.<InetAddress>of() : claim.addresses()) {
                digest += hash(claim.mac(), address);
                if (addresses.put(address, claim.mac()) != null) {
                    shared.add(address);
                }
            }
        }
        return new Announcement(
                claims,
                digest,
                ImmutableMap.copyOf(Maps.filterKeys(addresses, it -> ranges.contains(it) && !shared.contains(it))));
    }

    private static long hash(MacAddress mac, InetAddress address) {
        ByteBuffer pair = ByteBuffer.allocate(MacAddress.BYTES + address.getAddress().length);
        mac.writeTo(pair);
        byte[] hash = Hashing.sha256()
                .hashBytes(pair.put(address.getAddress()).array())
                .asBytes();
        return ByteBuffer.wrap(hash).getLong();
    }
}
