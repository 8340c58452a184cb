package io.fastdp.direct.status;

import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.direct.kernel.SegmentLookup;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds for {@code fastdp doctor} the peers to which this node could route directly. Sends no packets. */
final class DirectPathReader {
    private DirectPathReader() {}

    /** Returns no peers if the agent has direct routing turned on. */
    static List<String> candidates(NetlinkKernel kernel, AgentReport report, String bridge) throws IOException {
        List<String> peers = new ArrayList<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            if (report.section(DirectRoutingReport.SECTION).isPresent()
                    || report.ipam().isEmpty()
                    || route.links()
                            .get(bridge)
                            .filter(link -> link.isOfKind("bridge"))
                            .isEmpty()) {
                return peers;
            }
            for (ConnectionReport connection : report.router().connections()) {
                Optional<InetAddress> host = connection.ipAddress();
                if (connection.isEstablished()
                        && !connection.encrypted()
                        && host.isPresent()
                        && SegmentLookup.linkTo(route, host.get()).isPresent()) {
                    peers.add(connection.remote());
                }
            }
        }
        return peers;
    }
}
