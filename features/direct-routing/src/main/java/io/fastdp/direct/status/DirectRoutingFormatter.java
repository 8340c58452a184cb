package io.fastdp.direct.status;

import com.google.common.net.InetAddresses;
import io.fastdp.base.text.Plural;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.DirectRoutingStatus.Path;
import java.util.List;

/** Renders the state of direct routing for the status pages and the report. Pure. */
public final class DirectRoutingFormatter {
    private DirectRoutingFormatter() {}

    /** The value of the line {@code DirectRouting} of {@code fastdp status}. */
    public static String summary(DirectRoutingStatus status) {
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
        return "to " + direct + " of " + Plural.of(paths.size(), "peer");
    }

    /** The section {@code DirectRouting} of the report. */
    public static DirectRoutingReport report(DirectRoutingStatus status) {
        return new DirectRoutingReport(
                status.unavailable(),
                status.error(),
                status.probeAddress().map(InetAddresses::toAddrString),
                new DirectRoutingReport.Counts(
                        status.routes(),
                        status.fallbacks(),
                        status.refusedPackets(),
                        status.sent().packets(),
                        status.sent().bytes(),
                        status.received().packets(),
                        status.received().bytes()),
                status.paths().stream().map(DirectRoutingFormatter::path).toList());
    }

    private static DirectRoutingReport.Path path(Path path) {
        return new DirectRoutingReport.Path(
                path.peer().toString(),
                path.ipv6() ? 6 : 4,
                path.tunnelled().isEmpty(),
                path.tunnelled(),
                path.link(),
                path.packets(),
                path.bytes());
    }
}
