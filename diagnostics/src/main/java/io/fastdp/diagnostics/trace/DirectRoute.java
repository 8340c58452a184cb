package io.fastdp.diagnostics.trace;

import io.fastdp.diagnostics.packetpath.HostFault;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import java.util.Optional;

/**
 * What direct routing does with a traced packet on one node. Immutable.
 *
 * @param leg how the host routes the packet; empty if the packet is bridged
 * @param tunnelled why the packet stays in the tunnel; empty if it does not, or direct routing is off
 * @param reply how the host routes the reply, if that was seen to arrive directly and go no further
 * @param ttl the TTL with which the probe takes the same path as the container's own packets
 */
record DirectRoute(Optional<Leg> leg, Optional<String> tunnelled, Optional<Leg> reply, int ttl) {
    static final int DEFAULT_TTL = 64;
    /** A packet with this TTL is never routed directly. */
    static final int MAX_TTL = 255;

    static final DirectRoute OFF = new DirectRoute(Optional.empty(), Optional.empty(), Optional.empty(), DEFAULT_TTL);

    /**
     * The passage of a packet through the host's routing.
     *
     * @param in the input device
     * @param refused whether the host drops the packet because its sender is not an agreed peer
     * @param mark the packet's mark
     * @param tracked whether conntrack sees the packet
     * @param hop the next hop for that mark
     * @param fault why the host does not route the packet
     */
    record Leg(String in, boolean refused, int mark, boolean tracked, Optional<Hop> hop, Optional<HostFault> fault) {}

    static DirectRoute by(Leg leg, int ttl) {
        return new DirectRoute(Optional.of(leg), Optional.empty(), Optional.empty(), ttl);
    }

    static DirectRoute tunnel(String why, int ttl) {
        return new DirectRoute(Optional.empty(), Optional.of(why), Optional.empty(), ttl);
    }

    DirectRoute withReply(Optional<Leg> back) {
        return new DirectRoute(leg, tunnelled, back, ttl);
    }

    /** Returns the next hop of a packet that is routed directly. */
    Optional<Hop> hop() {
        return leg.flatMap(Leg::hop);
    }
}
