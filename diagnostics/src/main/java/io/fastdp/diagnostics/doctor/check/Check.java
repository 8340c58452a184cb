package io.fastdp.diagnostics.doctor.check;

import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import java.util.List;

/**
 * One check of {@code fastdp doctor}, which covers one subject such as devices or addresses. It inspects the state that
 * was already read from a node and returns the faults that it finds. A pure function.
 */
@FunctionalInterface
public interface Check {
    List<Finding> of(NodeReadings readings);
}
