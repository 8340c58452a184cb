package io.fastdp.direct.status;

import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.trace.DirectRouteSource;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.direct.kernel.DirectRoutingSets;
import io.fastdp.feature.FeatureDiagnostics;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import java.util.List;
import java.util.Optional;

/** Direct routing as {@code doctor}, {@code trace} and {@code verify} see it. Stateless. */
public final class DirectRoutingDiagnostics implements FeatureDiagnostics<DirectRoutingStatus>, DirectRouteSource {
    @Override
    public List<Finding> of(NodeReadings readings) {
        return new DirectRoutingCheck().of(readings);
    }

    @Override
    public List<DoctorNote> notes(AgentReport report, NodeReadings readings, DoctorScan scan, NetlinkKernel kernel) {
        if (readings.devices().isSecondary() || report.declined().contains("direct-routing")) {
            return List.of();
        }
        String bridge = readings.devices().bridge();
        return suggestion(
                scan.read("direct routing", List.of(), () -> DirectPathReader.candidates(kernel, report, bridge)));
    }

    /** @param peers the nodes on this node's Ethernet segment to which traffic is not encrypted */
    static List<DoctorNote> suggestion(List<String> peers) {
        if (peers.isEmpty()) {
            return List.of();
        }
        return List.of(new DoctorNote(
                (peers.size() == 1 ? "1 other node is" : peers.size() + " other nodes are")
                        + " on this node's Ethernet segment, where pod traffic could be routed without a tunnel, which"
                        + " is faster",
                "if pod addresses may appear on that segment, start the agents with --direct-routing"
                        + " (DIRECT_ROUTING=1)",
                new DoctorNote.Peers(Optional.empty(), peers)));
    }

    @Override
    public Optional<DirectRouteSource> directPaths() {
        return Optional.of(this);
    }

    @Override
    public Optional<DirectRoutingSets> read(NetlinkKernel kernel, IpVersion version) throws NetlinkException {
        return DirectRoutingSets.read(kernel, version);
    }

    @Override
    public boolean isOn(AgentReport report) {
        return report.section(DirectRoutingReport.SECTION).isPresent();
    }

    @Override
    public boolean isDirect(AgentReport report, String peer, boolean ipv6) {
        return report.section(DirectRoutingReport.SECTION)
                .flatMap(it -> it.path(peer, ipv6))
                .filter(DirectRoutingReport.Path::direct)
                .isPresent();
    }

    @Override
    public Optional<String> whyTunnelled(AgentReport report, Optional<String> peer, boolean ipv6) {
        return report.section(DirectRoutingReport.SECTION)
                .flatMap(routing -> routing.unavailable()
                        .or(() -> peer.flatMap(name -> routing.path(name, ipv6))
                                .flatMap(DirectRoutingReport.Path::reason)))
                .map(TunnelReasonText::of);
    }
}
