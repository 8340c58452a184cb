package io.fastdp.diagnostics.doctor.check;

import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Host;
import io.fastdp.diagnostics.report.AgentReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The list of all checks, which turns the readings of a node into findings. */
public final class Checks {
    /** Among findings of equal severity, this order lists causes before their effects. */
    private static final List<Check> ALL = List.of(
            new DeviceCheck(),
            new HostRulesCheck(),
            new AttachedBridgeCheck(),
            new KernelCheck(),
            new ConnectionCheck(),
            new DirectRoutingCheck(),
            new SnoopingCheck(),
            new FileCheck(),
            new AddressCheck(),
            new ClusterCidrCheck(),
            new PodCheck(),
            NodeReadings::external,
            new AgentCheck(),
            new CpuLoadCheck());

    private Checks() {}

    /** Runs all checks and returns their findings, the most severe first. A pure function. */
    public static List<Finding> evaluate(NodeReadings readings) {
        return ALL.stream()
                .flatMap(check -> check.of(readings).stream())
                .filter(finding -> finding.severity() != Finding.Severity.NOTE)
                .sorted(Comparator.comparing(Finding::severity))
                .toList();
    }

    /** The notes about optional features. */
    public static List<Finding> advice(
            AgentReport report, Devices devices, List<PodInterfaceSnapshot> pods, Host host) {
        List<Finding> notes = new ArrayList<>(NatAdvice.notes(report));
        FixedRangeAdvice.note(report).ifPresent(notes::add);
        CacheAdvice.note(report, wouldCacheHelp(devices, pods, host)).ifPresent(notes::add);
        EspOffloadAdvice.note(report, EspOffloadAdvice::kernelLacks).ifPresent(notes::add);
        notes.addAll(AdmissionAdvice.notes(report));
        notes.addAll(SecurityAdvice.notes(report, pods));
        return notes;
    }

    private static boolean wouldCacheHelp(Devices devices, List<PodInterfaceSnapshot> pods, Host host) {
        long sent = pods.stream()
                .mapToLong(pod -> host.increaseOf("received " + pod.port()))
                .sum();
        return sent >= CacheAdvice.BUSY
                && !devices.isSecondary()
                && host.filtersBridged()
                && CacheAdvice.kernelHasTcx();
    }
}
