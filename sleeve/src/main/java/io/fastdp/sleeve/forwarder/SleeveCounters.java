package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableMap;

/**
 * A snapshot of the traffic counters of sleeve, the user-space UDP overlay. They count from when the {@link
 * SleeveForwarder} was opened. Immutable.
 *
 * @param received UDP packets received, and their frames that were delivered or relayed
 * @param sent UDP packets sent
 * @param captured the number of frames read from local containers
 * @param delivered the number of frames delivered to local containers
 * @param drops the number of dropped frames and packets for each reason
 */
public record SleeveCounters(
        Traffic received, Traffic sent, long captured, long delivered, ImmutableMap<SleeveDrop, Long> drops) {
    /**
     * The traffic of one direction.
     *
     * @param packets UDP packets
     * @param octets of those packets' payloads
     * @param frames in them, special ones included
     */
    public record Traffic(long packets, long octets, long frames) {}
}
