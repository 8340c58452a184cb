/** The causes for which a kernel drops packets, and the counters that show them. The doctor, trace and drops share these. */
@NullMarked
package io.fastdp.diagnostics.loss;

import org.jspecify.annotations.NullMarked;
