package io.fastdp.diagnostics.doctor.check;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Host;
import io.fastdp.diagnostics.report.AgentReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The {@code fastdp doctor} check of the kernel's routing, sysctls and modules. It also reports full conntrack and
 * neighbour tables.
 */
final class KernelCheck implements Check {
    private static final String BRIDGED = "bridge/bridge-nf-call-iptables";
    private static final String BRIDGED_IPV6 = "bridge/bridge-nf-call-ip6tables";
    private static final String CONNTRACK_COUNT = "netfilter/nf_conntrack_count";
    private static final String CONNTRACK_MAX = "netfilter/nf_conntrack_max";
    private static final String NEIGHBOUR_LIMIT = "ipv4/neigh/default/gc_thresh3";

    /** A table counts as full above this fraction of its size, because a burst no longer fits. */
    private static final double FULL = 0.95;

    @Override
    public List<Finding> of(NodeReadings readings) {
        Host host = readings.host();
        List<Finding> findings = new ArrayList<>(routes(readings));
        Stream.of(
                        bridged(readings, BRIDGED, readings.filter().services()),
                        bridged(readings, BRIDGED_IPV6, readings.filter().ipv6Services()))
                .flatMap(Optional::stream)
                .distinct()
                .forEach(findings::add);
        module(readings).ifPresent(findings::add);
        conntrack(host).ifPresent(findings::add);
        neighbours(host).ifPresent(findings::add);
        ipv6Neighbours(host).ifPresent(findings::add);
        reversePath(host, readings.devices()).ifPresent(findings::add);
        return findings;
    }

    /** Reports the routes, rules and settings that block pod traffic, according to the kernel's route lookups. */
    private static List<Finding> routes(NodeReadings readings) {
        return readings.filter().cuts().stream()
                .map(cut -> Finding.of(
                                Severity.CRITICAL,
                                cut.fault() + ", so " + cut.effect().text(),
                                cut.fault().advice())
                        .repairedBy(cut.fault().repair().toArray(String[]::new)))
                .toList();
    }

    private static Finding setting(Severity severity, String what, String setting) {
        return Finding.of(
                        severity,
                        what,
                        "run `sysctl -w " + setting
                                + "` and add the setting to /etc/sysctl.d/99-fastdp.conf; another file there may override it")
                .repairedBy("sysctl", "-w", setting);
    }

    private static Optional<Finding> bridged(NodeReadings readings, String setting, boolean services) {
        boolean isOff = readings.host().number(setting).equals(Optional.of(0L));
        if (!(isOff || readings.host().lacks(setting))
                || !services
                || readings.devices().isSecondary()
                || readings.devices().link(readings.devices().bridge()).isEmpty()) {
            return Optional.empty();
        }
        String name = "net." + setting.replace('/', '.');
        String what = "pods cannot reach services whose backends are on this node: ";
        return Optional.of(
                isOff
                        ? setting(
                                Severity.ERROR,
                                what + "bridged traffic bypasses kube-proxy's rules (" + name + "=0)",
                                name + "=1")
                        : Finding.of(
                                        Severity.ERROR,
                                        what + "the kernel module br_netfilter is missing",
                                        "run `modprobe br_netfilter` and add the module to /etc/modules-load.d/fastdp.conf")
                                .repairedBy("modprobe", "br_netfilter"));
    }

    /** A node without a kernel data path has a fault only once it has a connection, and not if the operator asked for that. */
    private static Optional<Finding> module(NodeReadings readings) {
        Optional<String> evidence = readings.agent().connections().stream()
                .filter(connection -> connection.fallback().equals(Optional.of(FallbackReason.Kind.NO_DATAPATH)))
                .flatMap(connection -> connection.fallbackText().stream())
                .findFirst();
        return readings.agent()
                .report()
                .flatMap(AgentReport::sleeveOnly)
                .filter(reasons -> !reasons.contains(SkipReason.Code.NO_FASTDP_FLAG))
                .flatMap(reasons -> evidence.map(text -> noDatapath(readings, reasons, text)));
    }

    private static Finding noDatapath(NodeReadings readings, List<SkipReason.Code> reasons, String evidence) {
        if (reasons.contains(SkipReason.Code.OPENVSWITCH_MISSING)) {
            return missing(readings, "openvswitch", "", evidence);
        }
        if (reasons.contains(SkipReason.Code.OPENVSWITCH_LACKS_VXLAN)) {
            return missing(readings, "vxlan", "; then restart the agent", evidence);
        }
        return Finding.of(
                Severity.WARNING,
                "this node has no datapath; all traffic uses sleeve, which is slower",
                "fix the reported cause, then restart the agent",
                evidence);
    }

    private static Finding missing(NodeReadings readings, String module, String then, String evidence) {
        return Finding.of(
                        Severity.WARNING,
                        "the kernel module " + module + " is missing; all traffic uses sleeve, which is slower",
                        "run `modprobe " + module + "`; if the module is not found, "
                                + readings.files().distribution().installKernelModules()
                                + "; if /etc/modprobe.d blocks it, remove that line" + then,
                        evidence)
                .repairedBy("modprobe", module);
    }

    private static Optional<Finding> conntrack(Host host) {
        long count = host.number(CONNTRACK_COUNT).orElse(0L);
        long limit = host.number(CONNTRACK_MAX).orElse(Long.MAX_VALUE);
        return count < limit * FULL
                ? Optional.empty()
                : Optional.of(setting(
                                Severity.CRITICAL,
                                "the conntrack table is full (" + count + " of " + limit
                                        + "), so new connections are dropped",
                                "net.netfilter.nf_conntrack_max=" + 2 * limit)
                        .about(CONNTRACK_MAX));
    }

    private static Optional<Finding> neighbours(Host host) {
        long limit = host.number(NEIGHBOUR_LIMIT).orElse(Long.MAX_VALUE);
        boolean overflows = host.increaseOf("arp_cache table_fulls") > 0;
        return host.neighbours() < limit * FULL && !overflows
                ? Optional.empty()
                : Optional.of(setting(
                                Severity.CRITICAL,
                                "the neighbour table is full (" + host.neighbours()
                                        + " dynamic entries), so addresses cannot be resolved",
                                "net.ipv4.neigh.default.gc_thresh3=" + (limit == Long.MAX_VALUE ? 8192 : 4 * limit))
                        .about(NEIGHBOUR_LIMIT));
    }

    private static Optional<Finding> ipv6Neighbours(Host host) {
        long limit = host.number("ipv6/neigh/default/gc_thresh3").orElse(2048L);
        return host.increaseOf("ndisc_cache table_fulls") == 0
                ? Optional.empty()
                : Optional.of(setting(
                        Severity.CRITICAL,
                        "the IPv6 neighbour table is full, so addresses cannot be resolved",
                        "net.ipv6.neigh.default.gc_thresh3=" + 4 * limit));
    }

    /** Strict reverse path filtering is common, so it is a fault only if it drops packets. */
    private static Optional<Finding> reversePath(Host host, NodeReadings.Devices devices) {
        // It also drops the copies of packets that the agent's own devices receive, which is harmless.
        // The bridge of a secondary network is such a device.
        String isolated = devices.isSecondary() ? devices.bridge() : "";
        long own = host.grown().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith("received " + DeviceNames.PREFIX)
                        || entry.getKey().equals("received " + isolated))
                .mapToLong(Map.Entry::getValue)
                .sum();
        long dropped = Math.max(0, host.increaseOf("TcpExtIPReversePathFilter") - own);
        List<String> strict = host.settings().entrySet().stream()
                .filter(entry -> entry.getKey().endsWith("/rp_filter")
                        && entry.getValue().equals("1"))
                .filter(entry -> !entry.getKey().equals("ipv4/conf/" + isolated + "/rp_filter"))
                .map(entry -> "net." + entry.getKey().replace('/', '.') + "=1")
                .sorted()
                .toList();
        return dropped == 0 || strict.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.of(
                        Severity.ERROR,
                        "rp_filter drops packets that arrive on a different interface than replies would leave from",
                        "switch to loose mode with `sysctl -w net.ipv4.conf.all.rp_filter=2`, or fix the asymmetric routes",
                        Stream.concat(Stream.of(dropped + " packets were dropped during the check"), strict.stream())
                                .toArray(String[]::new)));
    }
}
