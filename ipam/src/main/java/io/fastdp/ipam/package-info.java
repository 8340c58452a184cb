/**
 * The allocator: hands out addresses from this peer's part of the ring and agrees with the other peers on the parts.
 * "The original" in comments is Weave Net, whose peers may be in the same cluster. Passive and deterministic: events,
 * time and random numbers come in, effects go out; no thread, disk, HTTP, clock or log.
 */
@NullMarked
package io.fastdp.ipam;

import org.jspecify.annotations.NullMarked;
