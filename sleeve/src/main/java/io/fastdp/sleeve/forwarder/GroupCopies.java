package io.fastdp.sleeve.forwarder;

/**
 * Counts the copies of multicast frames to which {@link SleeveForwarder#filterGroups} applies, one for each frame and
 * neighbour. The bytes are those of the Ethernet frames, without sleeve's headers. Immutable.
 *
 * @param sentFrames the copies that were sent
 * @param suppressedFrames the copies that the filter has removed
 */
public record GroupCopies(long sentFrames, long sentBytes, long suppressedFrames, long suppressedBytes) {}
