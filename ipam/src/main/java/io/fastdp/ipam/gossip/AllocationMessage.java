package io.fastdp.ipam.gossip;

import io.fastdp.ipam.address.Span;

/**
 * A message that the IP address allocator sends to a single peer. It requests address space, denies such a request, or
 * carries the sender's ring (the map of which peer owns which range). Immutable.
 */
public sealed interface AllocationMessage {
    /**
     * Asks for some space.
     *
     * @param range where it is wanted: a subnet, or a single address to claim. An empty range withdraws the request for
     *     the address at its start.
     */
    record SpaceRequest(Span range) implements AllocationMessage {}

    /**
     * Carries the sender's state.
     *
     * @param state the sender's state
     */
    record RingUpdate(AllocationState state) implements AllocationMessage {}

    /**
     * Answers a request: nothing is free in its range. An empty range means that the request is recorded and undecided.
     *
     * @param range the range of the request
     */
    record Denied(Span range) implements AllocationMessage {}
}
