/** Pure functions from readings to findings. */
@NullMarked
package io.fastdp.diagnostics.doctor.check;

import org.jspecify.annotations.NullMarked;
