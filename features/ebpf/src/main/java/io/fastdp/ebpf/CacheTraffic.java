package io.fastdp.ebpf;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.PacketCount;
import java.util.Map;

/**
 * The packets that the cache has forwarded since its programs were loaded. Immutable.
 *
 * @param direct the part of {@link Way#TO_DIRECT} that has gone to each peer
 */
public record CacheTraffic(Map<Way, PacketCount> totals, Map<DirectPath, PacketCount> direct) {
    public static final CacheTraffic NONE = new CacheTraffic(Map.of(), Map.of());

    /** Where a cached packet goes. */
    public enum Way {
        LOCAL(0),
        TO_TUNNEL(1),
        FROM_TUNNEL(2),
        TO_DIRECT(3),
        FROM_DIRECT(4),
        TO_TUNNEL_PORT(5),
        FROM_TUNNEL_PORT(6);

        /** Its value in {@code enum way} of {@code cache.h}. */
        final int number;

        Way(int number) {
            this.number = number;
        }
    }

    /** A peer, by the MAC address of its network card, and an IP version. */
    public record DirectPath(MacAddress peer, boolean ipv6) {}

    public PacketCount of(Way way) {
        return totals.getOrDefault(way, PacketCount.ZERO);
    }

    public PacketCount on(DirectPath path) {
        return direct.getOrDefault(path, PacketCount.ZERO);
    }
}
