/** Reads the state of the host and of its agent, within a scan's deadline. */
@NullMarked
package io.fastdp.diagnostics.doctor.reading;

import org.jspecify.annotations.NullMarked;
