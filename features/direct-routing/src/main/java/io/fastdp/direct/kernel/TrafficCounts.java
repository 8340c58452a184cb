package io.fastdp.direct.kernel;

import io.fastdp.direct.path.PathId;
import io.fastdp.netlink.PacketCount;
import java.util.Map;

/**
 * The kernel's counters of direct packets, without probes. Immutable.
 *
 * @param sent the traffic of each agreed path, since its counter was made
 * @param refused the packets between container addresses that came from the underlay, but from no agreed peer that
 *     announces their source
 */
public record TrafficCounts(Map<PathId, PacketCount> sent, PacketCount received, long refused) {
    public static final TrafficCounts NONE = new TrafficCounts(Map.of(), PacketCount.ZERO, 0);

    /** The traffic sent on a path; zero if it has no counter. */
    public PacketCount sentOn(PathId path) {
        return sent.getOrDefault(path, PacketCount.ZERO);
    }
}
