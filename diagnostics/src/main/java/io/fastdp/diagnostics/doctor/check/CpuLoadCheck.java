package io.fastdp.diagnostics.doctor.check;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.CpuLoad;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import java.util.List;

/**
 * The {@code fastdp doctor} check for a lack of CPU time. It reports when an overloaded host, hypervisor steal time or
 * a cgroup quota starves the agent or the doctor command itself.
 */
final class CpuLoadCheck implements Check {
    private static final double MAX_STEAL = 0.2;

    @Override
    public List<Finding> of(NodeReadings readings) {
        CpuLoad load = readings.load();
        if (!load.isAgentSlow() && !load.late()) {
            return List.of();
        }
        if (load.stolen() > MAX_STEAL) {
            return List.of(finding(
                    load,
                    "CPU steal time is high on this virtual machine, so the agent responds slowly",
                    "use an instance type with dedicated CPUs"));
        }
        boolean isService = readings.service().isPresent();
        if (load.isOverload()) {
            return List.of(finding(
                    load,
                    "the CPUs are overloaded, so the agent responds slowly",
                    "find the cause with `top` and stop or limit it; or raise the agent's "
                            + (isService ? "CPUWeight= with `systemctl edit fastdp`" : "CPU request or weight")));
        }
        return load.isAgentSlow() && load.throttled()
                ? List.of(finding(
                        load,
                        "the agent is throttled by its CPU limit, so it responds slowly",
                        isService ? "raise its CPUQuota= with `systemctl edit fastdp`" : "raise its CPU limit"))
                : List.of();
    }

    private static Finding finding(CpuLoad load, String what, String toDo) {
        return Finding.of(
                Severity.WARNING,
                what,
                toDo,
                "during the check, the CPUs were " + percent(load.idle()) + " idle; the agent ran for "
                        + load.ran().toMillis()
                        + " ms, and its threads waited for "
                        + load.waited().toMillis() + " ms");
    }

    private static String percent(double share) {
        return Math.round(share * 100) + " %";
    }
}
