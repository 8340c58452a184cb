package io.fastdp.multicast.flooding;

/**
 * The traffic between a node's containers and the rest of the world during a short sample, in bits per second. The
 * multicast figures cover only groups that snooping can filter. Immutable.
 *
 * @param sent the copies of multicast frames that leave for other nodes
 * @param unwanted the multicast that arrives from other nodes for groups that nothing on this node has joined
 * @param other all other traffic
 */
public record FloodedTraffic(long sent, long unwanted, long other) {
    /** For a node that was not sampled. */
    public static final FloodedTraffic NONE = new FloodedTraffic(0, 0, 0);

    /** Less than this costs nothing worth a change, even on an otherwise idle node. */
    private static final long MIN_BITS_PER_SECOND = 1_000_000;

    private static final int MIN_PERCENT = 25;

    /** The flooded multicast in both directions. */
    public long flooded() {
        return sent + unwanted;
    }

    /** The share of flooded multicast in all traffic. */
    public int percent() {
        return flooded() == 0 ? 0 : (int) Math.round(100.0 * flooded() / (flooded() + other));
    }

    /** Whether so much is flooded that snooping is worth suggesting. */
    public boolean isLarge() {
        return flooded() >= MIN_BITS_PER_SECOND && percent() >= MIN_PERCENT;
    }
}
