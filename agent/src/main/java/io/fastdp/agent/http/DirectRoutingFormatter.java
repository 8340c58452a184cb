package io.fastdp.agent.http;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.ConnectionLine;
import io.fastdp.agent.status.ConnectionRouting;
import io.fastdp.base.json.JsonObject;
import io.fastdp.diagnostics.report.TunnelReasonText;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.DirectRoutingStatus.Path;
import io.fastdp.direct.path.TunnelReason;
import java.util.List;
import java.util.Locale;

/** Renders the state of direct routing for the status pages and the report. Pure. */
final class DirectRoutingFormatter {
    private DirectRoutingFormatter() {}

    /** The value of the line {@code DirectRouting} of {@code fastdp status}. */
    static String summary(DirectRoutingStatus status) {
        if (status.unavailable().isPresent()) {
            return "unavailable (" + TunnelReasonText.of(status.unavailable().get())
                    + status.error().map(error -> ": " + error).orElse("") + ")";
        }
        List<Path> ipv4 = status.paths().stream().filter(path -> !path.ipv6()).toList();
        List<Path> ipv6 = status.paths().stream().filter(Path::ipv6).toList();
        return ipv4.isEmpty() || ipv6.isEmpty()
                ? share(status.paths())
                : "IPv4 " + share(ipv4) + ", IPv6 " + share(ipv6);
    }

    private static String share(List<Path> paths) {
        long direct = paths.stream().filter(path -> path.tunnelled().isEmpty()).count();
        return "to " + direct + " of " + paths.size() + (paths.size() == 1 ? " peer" : " peers");
    }

    /** What {@code fastdp status connections} adds to a connection's line, with a leading space; may be empty. */
    static String attribute(ConnectionRouting routing, ConnectionLine connection) {
        return routing.isDirect(connection)
                ? " direct"
                : routing.whyTunnelled(connection)
                        .map(reason -> " tunnel=" + TunnelReasonText.of(reason))
                        .orElse("");
    }

    /** The section {@code DirectRouting} of the report. */
    static JsonObject report(DirectRoutingStatus status) {
        JsonObject fields = new JsonObject();
        status.unavailable().ifPresent(reason -> fields.with("Unavailable", code(reason)));
        status.error().ifPresent(error -> fields.with("Error", error));
        status.probeAddress().ifPresent(address -> fields.with("ProbeAddress", InetAddresses.toAddrString(address)));
        return fields.with("Routes", status.routes())
                .with("Fallbacks", status.fallbacks())
                .with("RefusedPackets", status.refusedPackets())
                .with("SentPackets", status.sent().packets())
                .with("SentBytes", status.sent().bytes())
                .with("ReceivedPackets", status.received().packets())
                .with("ReceivedBytes", status.received().bytes())
                .with(
                        "Paths",
                        status.paths().stream()
                                .map(DirectRoutingFormatter::path)
                                .toList());
    }

    private static JsonObject path(Path path) {
        JsonObject fields = new JsonObject()
                .with("Name", path.peer().toString())
                .with("IPVersion", path.ipv6() ? 6 : 4)
                .with("Direct", path.tunnelled().isEmpty());
        path.tunnelled().ifPresent(reason -> fields.with("Reason", code(reason)));
        path.link().ifPresent(link -> fields.with("Interface", link));
        return fields.with("Packets", path.packets()).with("Bytes", path.bytes());
    }

    /** The reason's name in the report and in the metrics. */
    static String code(TunnelReason reason) {
        return reason.name().toLowerCase(Locale.ROOT);
    }
}
