package io.fastdp.diagnostics.doctor;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.controller.host.ProtocolCounters;
import io.fastdp.diagnostics.doctor.check.AttachedBridgeCheck;
import io.fastdp.diagnostics.doctor.check.Checks;
import io.fastdp.diagnostics.doctor.check.HostRulesCheck;
import io.fastdp.diagnostics.doctor.check.LossFindings;
import io.fastdp.diagnostics.doctor.check.PodCheck;
import io.fastdp.diagnostics.doctor.check.TunnelRouteCheck;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.NodeFindings;
import io.fastdp.diagnostics.doctor.reading.AgentReader;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.doctor.reading.CounterReader;
import io.fastdp.diagnostics.doctor.reading.CpuLoad;
import io.fastdp.diagnostics.doctor.reading.CpuLoadReader;
import io.fastdp.diagnostics.doctor.reading.DeviceReader;
import io.fastdp.diagnostics.doctor.reading.DoctorFileReader;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.doctor.reading.DuplicateAddressReader;
import io.fastdp.diagnostics.doctor.reading.FirewallReader;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Duplicate;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Filter;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Host;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.HostFiles;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Service;
import io.fastdp.diagnostics.doctor.reading.ServiceReader;
import io.fastdp.diagnostics.doctor.reading.TunnelPacketReader;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.loss.CounterWatch;
import io.fastdp.diagnostics.packetpath.LinuxDistribution;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements {@code fastdp doctor} for this node: reads the node's state and checks it for faults, whether or not an
 * agent is running. It changes nothing, except that it writes and removes one test file.
 *
 * @param agent the agent to query
 * @param environment where the agent's devices and files are on this host
 * @param mayCapture whether it may capture the headers of packets from other nodes
 */
public record Doctor(NetlinkKernel kernel, StatusSource agent, Environment environment, boolean mayCapture) {

    private static final Duration MIN_SCAN = Duration.ofMillis(1500);
    private static final String DROP_COUNTERS = "drop counters";

    /**
     * What the doctor needs to know about the host.
     *
     * @param usual the names of devices and files to assume if the agent does not report them
     * @param root the host's root directory: {@code /}, or its mount point in a pod
     * @param cni the host's names of the CNI directories
     * @param external the checks of other systems on this host, such as Docker
     */
    public record Environment(
            HostResourceNames usual,
            Path root,
            CniDirectories cni,
            List<ExternalCheck> external,
            List<? extends DoctorExtension> features) {}

    /** Reads the node's state and runs all checks. */
    public NodeFindings diagnose(DoctorTimeout timeout) {
        NodeReadings readings = read(new DoctorScan(timeout, part -> {}), false);
        return new NodeFindings(
                Checks.evaluate(readings), readings.unseen(), readings.load().late());
    }

    /**
     * Reads the node's state, as the input of {@link Checks#evaluate}.
     *
     * @param progress receives the name of each part before it is read
     */
    public NodeReadings read(DoctorTimeout timeout, Consumer<String> progress) {
        return read(new DoctorScan(timeout, progress), true);
    }

    /** @param withNotes whether to ask the features for advice, which may take further readings */
    private NodeReadings read(DoctorScan scan, boolean withNotes) {
        CpuLoadReader load = CpuLoadReader.begin();
        AgentReader agentReader = new AgentReader(agent, scan, load);
        agentReader.begin();
        // Read early, because a pod that is being attached gets its address shortly before its interface.
        List<String> holders = agentReader.holders();
        HostResourceNames parts = agentReader.parts().orElse(environment.usual());
        CounterReader counters = new CounterReader();
        Map<String, Long> before = scan.read("counters", Map.of(), counters::first);
        Future<Map<String, Long>> arrivals = arrivals(agentReader);
        Optional<CounterWatch> drops = watchDrops(scan, parts.bridge());
        Duration countingSince = scan.elapsed();
        DoctorFileReader files = new DoctorFileReader(environment.root(), environment.cni());
        Optional<Service> service = scan.read("service", Optional.empty(), () -> ServiceReader.read(files));
        DeviceReader reader = new DeviceReader(kernel, parts, agentReader.isDown());
        Devices devices = scan.read("devices", DeviceReader.unknown(parts), () -> reader.read(files));
        List<PodInterfaceSnapshot> pods = pods(scan, parts.bridge());
        List<Duplicate> duplicates = duplicates(scan, parts.bridge(), pods, agentReader);
        Filter filter = filter(scan, parts, agentReader, pods, agentReader.port(service));
        Map<String, String> refusals =
                scan.read("packet filter", Map.of(), () -> AttachedBridgeCheck.dropRules(devices.joined()));

        HostFiles onDisk = files(scan, files, parts.dbPrefix(), holders);
        List<Finding> external = external(scan, devices, agentReader.firstReport());
        scan.extendTo(countingSince.plus(MIN_SCAN));
        // The interface of a pod that is being attached is incomplete for a moment, and for longer on a busy host, so
        // anything that looks broken is read again.
        DeviceReader again = new DeviceReader(kernel, parts, agentReader.isDown());
        Devices settled = devices.areSettled()
                ? devices
                : scan.read("devices", DeviceReader.unknown(parts), () -> again.read(files));
        List<PodInterfaceSnapshot> ends =
                pods.stream().noneMatch(PodCheck::isBroken) ? pods : pods(scan, parts.bridge());
        Map<String, Long> grown = ProtocolCounters.increases(before, scan.read("counters", Map.of(), counters::last));
        grown.putAll(scan.read("tunnel packets", Map.of(), arrivals::get));
        Host host = scan.read(
                "settings",
                new Host(Map.of(), grown, 0),
                () -> new Host(CounterReader.settings(devices), grown, reader.neighbours()));
        AgentSnapshot end = agentReader.end();
        end.report().ifPresent(report -> external.addAll(Checks.advice(report, ends)));
        external.addAll(TunnelRouteCheck.of(filter.tunnelRoutes(), end.stableConnections()));
        drops.ifPresent(watch -> external.addAll(dropFindings(scan, watch, ends)));
        CpuLoad cpuLoad = load.end(scan);
        NodeReadings readings = new NodeReadings(
                end,
                service,
                settled,
                ends,
                duplicates,
                filter,
                refusals,
                host,
                onDisk,
                external,
                List.of(),
                cpuLoad,
                scan.unseen());
        return withFeatures(readings, scan, withNotes);
    }

    private NodeReadings withFeatures(NodeReadings readings, DoctorScan scan, boolean withNotes) {
        List<Finding> findings = new ArrayList<>();
        List<DoctorNote> notes = new ArrayList<>();
        Optional<AgentReport> report = readings.agent().report();
        for (DoctorExtension feature : environment.features()) {
            try {
                findings.addAll(feature.of(readings));
                if (withNotes && report.isPresent()) {
                    notes.addAll(feature.notes(report.get(), readings, scan, kernel));
                }
            } catch (JsonFieldException e) {
                scan.markUnknown("a section of the agent's report", String.valueOf(e.getMessage()));
            }
        }
        return readings.with(findings, notes, scan.unseen());
    }

    private Optional<CounterWatch> watchDrops(DoctorScan scan, String bridge) {
        if (!NetAdminCapability.isGiven()) {
            scan.markUnknown(DROP_COUNTERS, "run as root");
            return Optional.empty();
        }
        return scan.read(DROP_COUNTERS, Optional.empty(), () -> {
            try (RouteNetlink route = RouteNetlink.open(kernel)) {
                return Optional.of(new CounterWatch(kernel, ContainerDevice.search(route, bridge)));
            }
        });
    }

    private static List<Finding> dropFindings(DoctorScan scan, CounterWatch watch, List<PodInterfaceSnapshot> pods) {
        Function<ContainerDevice, Optional<String>> names = device -> pods.stream()
                .filter(pod -> pod.port().equals(device.port()))
                .map(PodInterfaceSnapshot::owner)
                .findFirst();
        watch.unsupported().forEach(scan::markUnknown);
        return scan.read(DROP_COUNTERS, List.of(), () -> LossFindings.of(watch.losses("this host", names)));
    }

    /** Starts to capture tunnel packets from other nodes in the background. */
    private Future<Map<String, Long>> arrivals(AgentReader agentReader) {
        boolean able = mayCapture && agentReader.responds() && NetAdminCapability.isGiven();
        return Threads.submit(
                "fastdp-doctor",
                new TunnelPacketReader(
                        able ? agentReader.connections() : List.of(),
                        agentReader.port(Optional.empty()) + 1,
                        MIN_SCAN.toNanos()));
    }

    private List<PodInterfaceSnapshot> pods(DoctorScan scan, String bridge) {
        return scan.read("pods", List.of(), () -> {
            List<PodInterfaceSnapshot> found = new ArrayList<>();
            try (RouteNetlink route = RouteNetlink.open(kernel)) {
                int hidden = PodInterfaceSnapshot.search(route, bridge, found).size();
                if (hidden > 0) {
                    scan.markUnknown(
                            hidden + " interfaces inside pods",
                            NetAdminCapability.isGiven() ? "their network namespaces were not found" : "run as root");
                }
            }
            return found;
        });
    }

    private List<Duplicate> duplicates(
            DoctorScan scan, String bridge, List<PodInterfaceSnapshot> pods, AgentReader agentReader) {
        return NetAdminCapability.isGiven()
                ? scan.read(
                        "addresses",
                        List.of(),
                        () -> DuplicateAddressReader.read(kernel, bridge, pods, agentReader::nodeOf))
                : List.of();
    }

    private Filter filter(
            DoctorScan scan,
            HostResourceNames parts,
            AgentReader agentReader,
            List<PodInterfaceSnapshot> pods,
            int meshPort) {
        Filter nothing =
                new Filter(Optional.empty(), List.of(), false, List.of(), false, List.of(), List.of(), List.of());
        if (!NetAdminCapability.isGiven()) {
            scan.markUnknown("packet filter", "run as root");
            return nothing;
        }
        boolean ipv6Only = agentReader.responds()
                ? agentReader.firstReport().flatMap(AgentReport::ipv6).stream().anyMatch(Ipv6Range::only)
                : !pods.isEmpty()
                        && pods.stream()
                                .allMatch(pod -> Cidr.ipv4(pod.addresses()).isEmpty());
        return scan.read(
                "packet filter",
                nothing,
                () -> FirewallReader.read(
                        kernel, parts, meshPort, agentReader.connections(), ipv6Only, environment.root()));
    }

    private List<Finding> external(DoctorScan scan, Devices devices, Optional<AgentReport> report) {
        List<Finding> found = new ArrayList<>(HostRulesCheck.isolation(kernel, scan, devices));
        if (report.isEmpty() && NetAdminCapability.isGiven()) {
            found.addAll(scan.read("packet filter", List.of(), () -> HostRulesCheck.flushedTables(kernel)));
        }
        for (ExternalCheck check : environment.external()) {
            found.addAll(scan.read(check.subject(), List.of(), () -> check.run(report, scan.partTimeout())));
        }
        return found;
    }

    private static HostFiles files(DoctorScan scan, DoctorFileReader files, String prefix, List<String> holders) {
        return scan.read(
                "files",
                new HostFiles(
                        prefix,
                        Optional.empty(),
                        Long.MAX_VALUE,
                        List.of(),
                        Optional.empty(),
                        Map.of(),
                        LinuxDistribution.UNKNOWN,
                        CniDirectories.USUAL),
                () -> files.read(prefix, holders, scan));
    }
}
