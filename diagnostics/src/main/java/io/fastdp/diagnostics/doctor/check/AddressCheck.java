package io.fastdp.diagnostics.doctor.check;

import io.fastdp.controller.addressing.RouteOverlap;
import io.fastdp.controller.attach.ServiceRoutes;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Duplicate;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.IpamReport;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code fastdp doctor} check of IP address allocation. It reports host routes that overlap the allocation range,
 * duplicate addresses, cluster partitions that allocated addresses independently, unreachable nodes that own address
 * ranges, and address requests that stay blocked.
 */
final class AddressCheck implements Check {
    private static final String DEFAULT_RANGE = "10.32.0.0/12";

    @Override
    public List<Finding> of(NodeReadings readings) {
        List<Finding> findings = new ArrayList<>();
        Optional<IpamReport> ipam = readings.agent().ipam();
        overlap(readings).ifPresent(findings::add);
        List<String> losingRanges = ipam.map(IpamReport::losingRanges).orElse(List.of());
        List<IpamReport.Clash> clashes = ipam.map(IpamReport::clashes).orElse(List.of());
        clashes.forEach(clash -> findings.add(clash(clash, !losingRanges.isEmpty())));
        readings.duplicates().stream()
                .filter(duplicate -> clashes.stream()
                        .noneMatch(clash ->
                                clash.address().address().getHostAddress().equals(duplicate.address())))
                .forEach(duplicate -> findings.add(duplicate(duplicate)));
        findings.addAll(UnreachableRangeOwners.of(readings.agent()));
        // The agent reports the lost ranges until it exits. The merge is complete once no other node owns an address
        // that is in use here.
        if (!losingRanges.isEmpty() && !ipam.orElseThrow().strays().isEmpty() && clashes.isEmpty()) {
            findings.add(split(losingRanges.getFirst()));
        }
        blockedRequests(readings).ifPresent(findings::add);
        return findings;
    }

    private static Optional<Finding> overlap(NodeReadings readings) {
        Devices devices = readings.devices();
        // Without a bridge or a service, this host is not a node. With a service, the overlap may be why there is no
        // bridge.
        if (readings.isInconclusive()
                || (devices.link(devices.bridge()).isEmpty()
                        && readings.service().isEmpty())) {
            return Optional.empty();
        }
        List<IpPrefix> services = ServiceRoutes.rangesOf(devices.routes());
        return range(readings)
                .flatMap(range -> RouteOverlap.find(
                                range, services, devices.bridge(), devices.links(), devices.routes())
                        .map(route -> Finding.of(
                                Severity.ERROR,
                                "the allocation range " + range + " overlaps the host's route to "
                                        + route.destination(),
                                "remove the route, or run `fastdp reset` on all nodes and choose another --ipalloc-range"
                                        + otherBridge(route, devices),
                                "an address in the overlap is reachable in only one of the two networks")));
    }

    /** Suggests {@code attach-bridge}, since a bridge in the same range may be meant to be a part of the network. */
    private static String otherBridge(RouteOverlap.HostRoute route, Devices devices) {
        return route.device()
                .flatMap(devices::link)
                .filter(link -> link.isOfKind("bridge"))
                .map(link ->
                        "; if its containers belong to the network, run `fastdp attach-bridge " + link.name() + "`")
                .orElse("");
    }

    private static Optional<Cidr> range(NodeReadings readings) {
        if (!readings.agent().isDown()) {
            return readings.agent().ipam().map(IpamReport::range);
        }
        String configured = readings.service().stream()
                .flatMap(service -> service.flags().stream())
                .filter(flag -> flag.startsWith("--ipalloc-range="))
                .map(flag -> flag.substring(flag.indexOf('=') + 1))
                .findFirst()
                .orElse(readings.devices().isSecondary() ? NetworkRole.SECONDARY_RANGE : DEFAULT_RANGE);
        try {
            return Optional.of(Cidr.parse(configured));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Finding duplicate(Duplicate duplicate) {
        return Finding.of(
                Severity.CRITICAL,
                "address " + duplicate.address() + " is used twice: by " + duplicate.user() + " and "
                        + duplicate.other(),
                "remove it where it was assigned manually, or recreate one of the two containers or its pod");
    }

    private static Finding clash(IpamReport.Clash clash, boolean isSplit) {
        return Finding.of(
                Severity.CRITICAL,
                (isSplit ? "two partitions of the cluster allocated addresses independently: " : "")
                        + "address " + clash.address() + " is used twice, here and at "
                        + clash.other(),
                "recreate one of the two containers or its pod",
                "on this node it is assigned to " + clash.identifier());
    }

    private static Finding split(String range) {
        return Finding.of(
                Severity.WARNING,
                "two partitions of the cluster allocated addresses independently and are merging: " + range
                        + " is being given up",
                "wait a few minutes; if this persists, check that all nodes can reach each other");
    }

    private static List<String> pending(Optional<AgentReport> report) {
        return report.flatMap(AgentReport::ipam)
                .map(IpamReport::pendingAllocates)
                .orElse(List.of());
    }

    private static Optional<Finding> blockedRequests(NodeReadings readings) {
        List<String> before = pending(readings.agent().earlier());
        List<String> waiting = pending(readings.agent().report()).stream()
                .filter(before::contains)
                .toList();
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Finding.of(
                        Severity.ERROR,
                        waiting.size() + " address requests are blocked, so containers cannot start",
                        "run `fastdp status ipam` to see which nodes they are waiting for",
                        waiting.toArray(String[]::new))
                .about("blocked requests"));
    }
}
