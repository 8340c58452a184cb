package io.fastdp.multicast.group;

/**
 * Counts the copies of filterable multicast frames, one for each frame and neighbour. Immutable.
 *
 * @param sentPackets the copies that have left this node
 * @param suppressedPackets the copies that flooding would have sent as well
 */
public record CopyCounts(long sentPackets, long sentBytes, long suppressedPackets, long suppressedBytes) {
    /** No copies. */
    public static final CopyCounts ZERO = new CopyCounts(0, 0, 0, 0);

    /** The sum of both counts. */
    public CopyCounts plus(CopyCounts other) {
        return new CopyCounts(
                sentPackets + other.sentPackets,
                sentBytes + other.sentBytes,
                suppressedPackets + other.suppressedPackets,
                suppressedBytes + other.suppressedBytes);
    }
}
