package io.fastdp.diagnostics.doctor.check;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.TunnelRoute;
import io.fastdp.diagnostics.report.ConnectionReport;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Names the NAT rules and the settings of this host that interfere with its VXLAN packets to other nodes. */
public final class TunnelRouteCheck {
    private TunnelRouteCheck() {}

    /** Returns the findings, including notes. Those of several peers merge, because they do not name the peer. */
    public static List<Finding> of(List<TunnelRoute> routes, List<ConnectionReport> connections) {
        return routes.stream()
                .flatMap(route -> connections.stream()
                        .filter(each -> each.isEstablished() && each.wireGuard().isEmpty())
                        .filter(each -> each.ipAddress().equals(Optional.of(route.peer())))
                        .flatMap(each -> Stream.concat(nat(route, each).stream(), noIpsec(route, each).stream())))
                .distinct()
                .toList();
    }

    private static Optional<Finding> nat(TunnelRoute route, ConnectionReport connection) {
        String exempt = "insert a rule before it that accepts UDP to port " + route.udpPort();
        return route.natRule().flatMap(rule -> {
            if (connection.fallback().isEmpty()) {
                return Optional.of(Finding.note(
                        "a NAT rule of this host matches the VXLAN packets to other nodes (" + rule + ")",
                        connection.encrypted()
                                ? "change nothing while the connections use fastdp; their frames stay encrypted"
                                : "if containers lose packets, " + exempt));
            }
            return connection.fallback().flatMap(kind -> switch (kind) {
                case NOT_RECEIVED, SILENCE, UNPROVED, NAT ->
                    Optional.of(Finding.of(
                            Severity.WARNING,
                            "a NAT rule of this host translates the VXLAN packets to other nodes; traffic uses sleeve,"
                                    + " which is slower",
                            exempt,
                            rule));
                case TOO_SMALL, ENCRYPTION, NO_DATAPATH, NOT_OFFERED -> Optional.empty(); // another cause
            });
        });
    }

    private static Optional<Finding> noIpsec(TunnelRoute route, ConnectionReport connection) {
        if (!connection.encrypted()) {
            return Optional.empty();
        }
        return route.ipsecOffSetting()
                .map(setting -> Finding.of(
                        Severity.WARNING,
                        "IPsec is turned off on the device towards other nodes, so the kernel cannot encrypt VXLAN",
                        "run `sysctl -w " + setting + "=0` and `ip route flush cache`",
                        setting + " is 1"));
    }
}
