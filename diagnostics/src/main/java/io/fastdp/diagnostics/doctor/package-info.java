/**
 * Finds the faults of one node. {@link io.fastdp.diagnostics.doctor.Doctor} first runs the {@code *Reader} classes, which collect
 * {@link io.fastdp.diagnostics.doctor.reading.NodeReadings}, and then the {@code *Check} classes, pure functions from readings to findings.
 *
 * <p>To add a check, implement {@code Check} and list it in {@code Checks}; if it needs new data, add a reader and a field of
 * {@code NodeReadings}. A check that needs another module, such as Docker or Kubernetes, implements {@link
 * io.fastdp.diagnostics.doctor.ExternalCheck} in the agent's package {@code io.fastdp.agent.diagnostics}. Checks decide by the codes of
 * the report, never by its messages.
 */
@NullMarked
package io.fastdp.diagnostics.doctor;

import org.jspecify.annotations.NullMarked;
