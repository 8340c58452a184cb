package io.fastdp.direct.kernel;

import io.fastdp.direct.path.PathId;
import java.util.Map;

/**
 * The kernel's counters of direct packets, without probes. Immutable.
 *
 * @param sent the traffic of each agreed path, since its counter was made
 * @param refused the packets between container addresses that came from the underlay, but from no agreed peer that
 *     announces their source
 */
public record TrafficCounts(Map<PathId, Count> sent, Count received, long refused) {
    public static final TrafficCounts NONE = new TrafficCounts(Map.of(), Count.ZERO, 0);

    /** A number of packets, in which an offloaded TCP segment of up to 64 kB counts once, and their bytes. */
    public record Count(long packets, long bytes) {
        public static final Count ZERO = new Count(0, 0);

        public Count plus(Count other) {
            return new Count(packets + other.packets, bytes + other.bytes);
        }

        /** The increase since an earlier reading of the same counter, which may have been reset in between. */
        public Count since(Count earlier) {
            return packets < earlier.packets || bytes < earlier.bytes
                    ? this
                    : new Count(packets - earlier.packets, bytes - earlier.bytes);
        }
    }

    /** The traffic sent on a path; zero if it has no counter. */
    public Count sentOn(PathId path) {
        return sent.getOrDefault(path, Count.ZERO);
    }
}
