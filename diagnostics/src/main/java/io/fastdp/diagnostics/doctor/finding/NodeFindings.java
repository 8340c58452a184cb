package io.fastdp.diagnostics.doctor.finding;

import java.util.List;

/**
 * The result of running {@code fastdp doctor} on this node. Immutable.
 *
 * @param findings the faults that were found, the most severe first
 * @param unseen what could not be examined, one line for each reason
 * @param isPartial whether something timed out, so that a fault may have been missed
 */
public record NodeFindings(List<Finding> findings, List<String> unseen, boolean isPartial) {
    /** The result of an examination in which nothing timed out. */
    public NodeFindings(List<Finding> findings, List<String> unseen) {
        this(findings, unseen, false);
    }
}
