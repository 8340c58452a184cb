package io.fastdp.diagnostics.doctor;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.doctor.NodeReadings.DirectPaths;
import io.fastdp.diagnostics.packetpath.FirewallRuleDescription;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.DirectRoutingReport;
import io.fastdp.direct.kernel.SegmentLookup;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.ProbePacket;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads for {@code fastdp doctor} what the host says about direct routing. If the agent has it turned off, that is the
 * peers for which it could be turned on. Otherwise it is the firewall rules that drop its probes. Sends no packets.
 */
final class DirectPathReader {
    private static final int PROBE_PORT = 9;

    private DirectPathReader() {}

    /**
     * Reads the routes or the firewall, as needed.
     *
     * @param mayReadFirewall whether the process has the privilege to list firewall rules
     */
    static DirectPaths read(NetlinkKernel kernel, AgentReport report, String bridge, boolean mayReadFirewall)
            throws IOException {
        if (report.directRouting().isEmpty()) {
            return new DirectPaths(candidates(kernel, report, bridge), Map.of());
        }
        return mayReadFirewall
                ? new DirectPaths(
                        List.of(),
                        dropRules(kernel, report, report.directRouting().get(), bridge))
                : DirectPaths.NONE;
    }

    private static List<String> candidates(NetlinkKernel kernel, AgentReport report, String bridge) throws IOException {
        List<String> peers = new ArrayList<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            if (report.ipam().isEmpty()
                    || route.links()
                            .get(bridge)
                            .filter(link -> link.isOfKind("bridge"))
                            .isEmpty()) {
                return peers;
            }
            for (ConnectionReport connection : report.router().connections()) {
                Optional<InetAddress> host = connection.ipAddress();
                if (connection.state() == ConnectionState.ESTABLISHED
                        && !connection.encrypted()
                        && host.isPresent()
                        && SegmentLookup.linkTo(route, host.get()).isPresent()) {
                    peers.add(connection.remote());
                }
            }
        }
        return peers;
    }

    private static Map<DirectRoutingReport.Path, FirewallRuleDescription> dropRules(
            NetlinkKernel kernel, AgentReport report, DirectRoutingReport routing, String bridge) throws IOException {
        Map<DirectRoutingReport.Path, FirewallRuleDescription> rules = new HashMap<>();
        for (boolean ipv6 : new boolean[] {false, true}) {
            List<DirectRoutingReport.Path> lost = routing.paths().stream()
                    .filter(path -> path.ipv6() == ipv6 && path.link().isPresent())
                    .filter(path -> path.reason().equals(Optional.of(TunnelReason.PROBES_LOST)))
                    .toList();
            if (lost.isEmpty() || routing.probeAddress().isEmpty()) {
                continue;
            }
            Inet4Address address = (Inet4Address)
                    InetAddresses.forString(routing.probeAddress().get());
            InetAddress own = ofVersion(report, address, ipv6);
            InetAddress other = ofVersion(report, neighbourOf(address), ipv6);
            FirewallSimulator firewall = FirewallSimulator.read(kernel, IpVersion.of(ipv6));
            Map<String, Optional<FirewallRuleDescription>> byLink = new HashMap<>();
            for (DirectRoutingReport.Path path : lost) {
                byLink.computeIfAbsent(
                                path.link().orElseThrow(),
                                link -> dropRule(firewall, own, other, bridge, link)
                                        .or(() -> dropRule(firewall, other, own, link, bridge)))
                        .ifPresent(rule -> rules.put(path.withoutTraffic(), rule));
            }
        }
        return rules;
    }

    /** Another address of the range. It stands in for the peer's probe address, which the report does not have. */
    private static Inet4Address neighbourOf(Inet4Address address) {
        return InetAddresses.fromInteger(InetAddresses.coerceToInteger(address) ^ 1);
    }

    private static InetAddress ofVersion(AgentReport report, Inet4Address address, boolean ipv6) {
        return report.ipv6()
                .filter(range -> ipv6)
                .map(range -> range.derive(address))
                .orElse(address);
    }

    private static Optional<FirewallRuleDescription> dropRule(
            FirewallSimulator firewall, InetAddress from, InetAddress to, String in, String out) {
        return firewall.ofForwarded(
                        new SyntheticPacket(from, to, ProbePacket.UDP, PROBE_PORT, in, out, false, Set.of()))
                .map(FirewallSimulator.Refusal::name);
    }
}
