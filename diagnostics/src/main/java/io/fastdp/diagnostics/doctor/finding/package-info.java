/** What the doctor has found, on one node or on several. */
@NullMarked
package io.fastdp.diagnostics.doctor.finding;

import org.jspecify.annotations.NullMarked;
