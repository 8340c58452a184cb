package io.fastdp.diagnostics.doctor;

import io.fastdp.diagnostics.doctor.check.Check;
import io.fastdp.diagnostics.doctor.finding.DoctorNote;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.DoctorScan;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.netlink.NetlinkKernel;
import java.util.List;

/** What an optional feature adds to {@code fastdp doctor}, whether it is on or off. */
public interface DoctorExtension extends Check {
    @Override
    default List<Finding> of(NodeReadings readings) {
        return List.of();
    }

    /**
     * Returns advice for the operator who runs the command on this node. Only called if the agent has reported.
     *
     * @param scan limits the time of whatever this method reads from the kernel
     */
    default List<DoctorNote> notes(AgentReport report, NodeReadings readings, DoctorScan scan, NetlinkKernel kernel) {
        return List.of();
    }
}
