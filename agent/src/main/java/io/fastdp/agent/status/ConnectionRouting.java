package io.fastdp.agent.status;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.path.TunnelReason;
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
    private final Map<String, DirectRoutingStatus.Path> byPeer = new HashMap<>();

    public ConnectionRouting(AgentStatus status) {
        boolean ipv6 = status.host().ipv6().filter(Ipv6Range::only).isPresent();
        unavailable = status.feature(DirectRoutingStatus.class).flatMap(DirectRoutingStatus::unavailable);
        status.feature(DirectRoutingStatus.class)
                .ifPresent(routing -> routing.paths().stream()
                        .filter(path -> path.ipv6() == ipv6)
                        .forEach(path -> byPeer.put(path.peer().toString(), path)));
    }

    public boolean isDirect(ConnectionReport connection) {
        return path(connection).filter(path -> path.tunnelled().isEmpty()).isPresent();
    }

    /** Empty if the packets are routed directly, if direct routing is off, or if the connection is not live. */
    public Optional<TunnelReason> whyTunnelled(ConnectionReport connection) {
        return connection.peer().isEmpty()
                ? Optional.empty()
                : unavailable.or(() -> path(connection).flatMap(DirectRoutingStatus.Path::tunnelled));
    }

    private Optional<DirectRoutingStatus.Path> path(ConnectionReport connection) {
        return connection.peer().map(peer -> byPeer.get(peer.name()));
    }
}
