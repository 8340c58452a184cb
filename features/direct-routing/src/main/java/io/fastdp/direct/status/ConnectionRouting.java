package io.fastdp.direct.status;

import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.feature.FeatureStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Tells for each connection whether the containers' packets to its peer are routed directly. A connection has one line
 * on the status pages, so the IPv4 path stands for it, or the IPv6 path if the containers have no IPv4 addresses.
 * Immutable.
 */
public final class ConnectionRouting implements Function<ConnectionReport, FeatureStatus.ConnectionNote> {
    private final Optional<TunnelReason> unavailable;
    private final Map<String, DirectRoutingStatus.Path> byPeer = new HashMap<>();

    public ConnectionRouting(DirectRoutingStatus status, boolean isIpv6Only) {
        unavailable = status.unavailable();
        status.paths().stream()
                .filter(path -> path.ipv6() == isIpv6Only)
                .forEach(path -> byPeer.put(path.peer().toString(), path));
    }

    @Override
    public FeatureStatus.ConnectionNote apply(ConnectionReport connection) {
        Optional<DirectRoutingStatus.Path> path = connection.peer().map(peer -> byPeer.get(peer.name()));
        if (path.filter(it -> it.tunnelled().isEmpty()).isPresent()) {
            return new FeatureStatus.ConnectionNote(" direct", Map.of("direct", true));
        }
        if (connection.peer().isEmpty()) {
            return FeatureStatus.ConnectionNote.NONE;
        }
        return unavailable
                .or(() -> path.flatMap(DirectRoutingStatus.Path::tunnelled))
                .map(TunnelReasonText::of)
                .map(why -> new FeatureStatus.ConnectionNote(" tunnel=" + why, Map.of("tunnelled", why)))
                .orElse(FeatureStatus.ConnectionNote.NONE);
    }
}
