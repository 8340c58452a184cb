package io.fastdp.diagnostics.trace;

import java.util.Optional;

/**
 * What direct routing does with a traced packet on one node. Immutable.
 *
 * @param leg where the packet crosses between this node's card and the segment; empty if it takes the tunnel
 * @param tunnelled why the packet stays in the tunnel; empty if it does not, or direct routing is off
 * @param ttl the TTL with which the probe takes the same path as the container's own packets
 */
record DirectRoute(Optional<Leg> leg, Optional<String> tunnelled, int ttl) {
    static final int DEFAULT_TTL = 64;
    /** A packet with this TTL is never routed directly. */
    static final int MAX_TTL = 255;

    static final DirectRoute OFF = new DirectRoute(Optional.empty(), Optional.empty(), DEFAULT_TTL);

    /**
     * The passage of a packet through a network card.
     *
     * @param accepted whether this node accepts the direct packets of the container at the other end
     * @param evenIfMasqueraded whether the packet is sent directly also if the host masquerades it
     */
    record Leg(String card, boolean accepted, boolean evenIfMasqueraded) {}

    static DirectRoute by(Leg leg, int ttl) {
        return new DirectRoute(Optional.of(leg), Optional.empty(), ttl);
    }

    static DirectRoute tunnel(String why, int ttl) {
        return new DirectRoute(Optional.empty(), Optional.of(why), ttl);
    }
}
