package io.fastdp.guests;

import com.google.common.collect.Sets;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Decides whether another node may still run a guest. A node whose agent restarts leaves the mesh, but its guests go on. Thread-safe. */
final class PeerLiveness {
    /** How long a node counts as alive after the mesh has lost it, or after this agent's start. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(30);

    /** How long a new agent waits for the endpoints of nodes that it does not know yet. */
    static final Duration START_TIME = Duration.ofSeconds(5);

    private final Map<PeerName, Duration> lostAt = new HashMap<>();
    private Set<PeerName> inMesh = Set.of();
    private Duration uptime = Duration.ZERO;

    /** Notes the other nodes that are in the mesh at this time since the agent's start. */
    synchronized void update(Set<PeerName> peers, Duration now) {
        Sets.difference(inMesh, peers).forEach(peer -> lostAt.put(peer, now));
        lostAt.values().removeIf(at -> now.minus(at).compareTo(GRACE_PERIOD) >= 0);
        inMesh = peers;
        uptime = now;
    }

    /** Starts the grace period of a lost node anew. */
    synchronized void extend(PeerName peer) {
        if (!inMesh.contains(peer)) {
            lostAt.put(peer, uptime);
        }
    }

    /**
     * Whether a living node has a MAC address, or that is not known yet.
     *
     * @param claimant the other node that announces the address
     * @param announcing the nodes whose endpoints are known
     */
    synchronized boolean mayBeElsewhere(Optional<PeerName> claimant, Set<PeerName> announcing) {
        return claimant.map(
                        peer -> inMesh.contains(peer) || lostAt.containsKey(peer) || uptime.compareTo(GRACE_PERIOD) < 0)
                .orElseGet(() ->
                        uptime.compareTo(START_TIME) < 0 && (inMesh.isEmpty() || !announcing.containsAll(inMesh)));
    }
}
