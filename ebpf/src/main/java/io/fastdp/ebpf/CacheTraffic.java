package io.fastdp.ebpf;

import io.fastdp.netlink.MacAddress;
import java.util.Map;

/**
 * The packets that the cache has forwarded since its programs were loaded. Immutable.
 *
 * @param direct the part of {@link Way#TO_DIRECT} that has gone to each peer
 */
public record CacheTraffic(Map<Way, Count> totals, Map<DirectPath, Count> direct) {
    public static final CacheTraffic NONE = new CacheTraffic(Map.of(), Map.of());

    /** Where a cached packet goes. */
    public enum Way {
        LOCAL(0),
        TO_TUNNEL(1),
        FROM_TUNNEL(2),
        TO_DIRECT(3),
        FROM_DIRECT(4);

        /** Its value in {@code enum way} of {@code cache.h}. */
        final int number;

        Way(int number) {
            this.number = number;
        }
    }

    /** A number of packets, in which an offloaded TCP segment counts once, and their bytes from the IP header on. */
    public record Count(long packets, long bytes) {
        public static final Count ZERO = new Count(0, 0);
    }

    /** A peer, by the MAC address of its network card, and an IP version. */
    public record DirectPath(MacAddress peer, boolean ipv6) {}

    public Count of(Way way) {
        return totals.getOrDefault(way, Count.ZERO);
    }

    public Count on(DirectPath path) {
        return direct.getOrDefault(path, Count.ZERO);
    }
}
