package io.fastdp.controller.forwarding;

import io.fastdp.controller.forwarding.path.HeartbeatFrame;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.odp.Action;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Monitors the VXLAN paths to neighbours: sends heartbeats when they are due, accepts received ones, and times out
 * silent paths. Pure.
 */
final class HeartbeatMonitor {
    private HeartbeatMonitor() {}

    /** Sends the heartbeats and applies the timeouts that are due on any connection. */
    static Transition due(ForwardingState state, Duration now) {
        ForwardingState next = state;
        List<Effect> effects = new ArrayList<>();
        for (NeighbourConnection neighbour : state.links().due(now)) {
            NeighbourConnection current = neighbour.extendedForStall(now);
            if (current.overdue(now)) {
                current = current.silent(now);
                effects.add(new Effect.Log(
                        Effect.Log.Level.INFO,
                        "overlay_switch ->[" + current.peer() + "] fastdp timed out waiting for heartbeat"));
            }
            if (current.heartbeatDue(now)) {
                List<Action> actions = new ActionBuilder(next)
                        .tunnel(next.self(), current.link().peer(), current.link());
                boolean asks = current.heartbeats().answered()
                        || next.endpoints().announcing().contains(current.peer().name());
                current = current.heartbeatSent(now, asks && !actions.isEmpty());
                if (!actions.isEmpty()) {
                    effects.add(new Effect.SendHeartbeat(current, actions, asks));
                }
            }
            next = next.withLinks(next.links().with(current));
        }
        return new Transition(next, effects);
    }

    /** The connection that a heartbeat of a peer is valid for. */
    static Optional<NeighbourConnection> sender(ForwardingState state, PeerName source, ByteBuffer frame) {
        return state.links().first(source, n -> n.beats() && HeartbeatFrame.isValid(frame, n.connectionUid()));
    }

    /** The connection that a heartbeat is valid for, if the data path does not tell which peer sent it. */
    static Optional<NeighbourConnection> sender(ForwardingState state, long connectionUid) {
        return state.links().withUid(connectionUid).filter(NeighbourConnection::beats);
    }

    /** Accepts a valid heartbeat; the first one is acknowledged. */
    static Transition received(ForwardingState state, NeighbourConnection neighbour, InetAddress from, Duration now) {
        return new Transition(
                state.withLinks(state.links().with(neighbour.heartbeatHeard(from, now))),
                neighbour.heard() ? List.of() : List.of(new Effect.Acknowledge(neighbour.connection())));
    }

    /** Notes which paths are idle, given the addresses to which the kernel has lately sent frames. */
    static NeighbourPaths used(NeighbourPaths links, Set<InetAddress> destinations, Duration now) {
        NeighbourPaths next = links;
        for (NeighbourConnection neighbour : links.connections().values()) {
            boolean idle = !destinations.contains(neighbour.link().remote());
            if (idle != neighbour.idle()) {
                next = next.with(idle ? neighbour.idle(true) : neighbour.used(now));
            }
        }
        return next;
    }

    /**
     * Makes heartbeats to these peers due at once: they have turned out to run fastdp, which reports received
     * heartbeats.
     */
    static NeighbourPaths answering(NeighbourPaths links, Set<PeerName> peers, Duration now) {
        NeighbourPaths next = links;
        for (NeighbourConnection neighbour : links.connections().values()) {
            if (peers.contains(neighbour.peer().name())) {
                next = next.with(neighbour.beating(now));
            }
        }
        return next;
    }
}
