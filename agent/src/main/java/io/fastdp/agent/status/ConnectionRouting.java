package io.fastdp.agent.status;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.mesh.peer.PeerName;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tells for each connection whether the containers' packets to its peer are routed directly. A connection has one line
 * on the status pages, so the IPv4 path stands for it, or the IPv6 path if the containers have no IPv4 addresses.
 * Immutable.
 */
public final class ConnectionRouting {
    private final Optional<TunnelReason> unavailable;
    private final Map<PeerName, DirectRoutingStatus.Path> byPeer = new HashMap<>();

    public ConnectionRouting(AgentStatus status) {
        boolean ipv6 = status.ipv6().range().filter(Ipv6Range::only).isPresent();
        unavailable = status.directRouting().flatMap(DirectRoutingStatus::unavailable);
        status.directRouting()
                .ifPresent(routing -> routing.paths().stream()
                        .filter(path -> path.ipv6() == ipv6)
                        .forEach(path -> byPeer.put(path.peer(), path)));
    }

    public boolean isDirect(ConnectionLine connection) {
        return path(connection).filter(path -> path.tunnelled().isEmpty()).isPresent();
    }

    /** Empty if the packets are routed directly, if direct routing is off, or if the connection is not live. */
    public Optional<TunnelReason> whyTunnelled(ConnectionLine connection) {
        return connection.peer().isEmpty()
                ? Optional.empty()
                : unavailable.or(() -> path(connection).flatMap(DirectRoutingStatus.Path::tunnelled));
    }

    private Optional<DirectRoutingStatus.Path> path(ConnectionLine connection) {
        return connection.peer().map(peer -> byPeer.get(peer.name()));
    }
}
