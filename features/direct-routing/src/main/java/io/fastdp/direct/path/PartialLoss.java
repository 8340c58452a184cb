package io.fastdp.direct.path;

import java.time.Duration;

/**
 * Decides whether a direct path loses so many of its probes that the tunnel is the better path. The thresholds for
 * leaving the path and for returning to it are far apart, so that a path does not flap.
 *
 * <p>Congestion or a bad cable affects the tunnel too, which would then only add its cost. The path therefore does not
 * count as lossy while the tunnel loses heartbeats. An idle tunnel sends few heartbeats, so that often shows only a few
 * seconds after a fallback. Not thread-safe.
 */
final class PartialLoss {
    /** A path becomes lossy if a third of its last 32 probes are lost. */
    private static final int MIN_LOST = 11;
    /** It stays lossy until it has lost no more than this many of them. */
    private static final int MAX_LOST_TO_RETURN = 1;

    /** How long the loss of heartbeats counts, because the tunnel is hardly tested once the path is direct again. */
    private static final Duration TUNNEL_MEMORY = Duration.ofMinutes(2);

    /** One bit for each recent probe, which is set if the probe was lost. The lowest bit is the newest. */
    private int lostProbes;
    /** The tunnel's count at the previous tick. The initial value ignores findings that are older than the path. */
    private int knownTunnelLosses = Integer.MAX_VALUE;

    private Duration tunnelLossyUntil = Duration.ZERO;
    private boolean lossy;

    boolean isLossy() {
        return lossy;
    }

    /** Records a few consecutive probes that were lost. */
    void lost(int probes) {
        lostProbes = (lostProbes << probes) | ((1 << probes) - 1);
    }

    void answered() {
        lostProbes <<= 1;
    }

    /** Updates the decision, given how often the tunnel has been found to lose packets. */
    void update(Duration now, int tunnelLosses) {
        if (tunnelLosses > knownTunnelLosses) {
            tunnelLossyUntil = now.plus(TUNNEL_MEMORY);
        }
        knownTunnelLosses = tunnelLosses;
        int lost = Integer.bitCount(lostProbes);
        lossy = now.compareTo(tunnelLossyUntil) >= 0 && (lossy ? lost > MAX_LOST_TO_RETURN : lost >= MIN_LOST);
    }
}
