package io.fastdp.diagnostics.doctor.check;

import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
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

    /** The notes about built-in settings. */
    public static List<Finding> advice(AgentReport report, List<PodInterfaceSnapshot> pods) {
        List<Finding> notes = new ArrayList<>();
        EspOffloadAdvice.note(report, EspOffloadAdvice::kernelLacks).ifPresent(notes::add);
        notes.addAll(SecurityAdvice.notes(report, pods));
        return notes;
    }
}
