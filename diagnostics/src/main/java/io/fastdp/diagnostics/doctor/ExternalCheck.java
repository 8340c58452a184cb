package io.fastdp.diagnostics.doctor;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An extension point through which another module adds a check to {@code fastdp doctor}, for example a check of Docker.
 * Unlike a built-in check, it reads the state that it needs itself, within the doctor's time limit.
 */
public interface ExternalCheck {
    /** The name under which progress and a failure to read are shown. */
    String subject();

    /**
     * Runs the check. May block.
     *
     * @param report empty if no agent answers
     * @param timeout the time after which the doctor interrupts the check
     * @throws IOException if the subject could not be examined, which is not a finding
     */
    List<Finding> run(Optional<AgentReport> report, Duration timeout) throws IOException;
}
