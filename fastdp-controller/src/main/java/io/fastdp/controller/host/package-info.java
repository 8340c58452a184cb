/** Reads the counters and the usage of the kernel's tables, which the agent and its diagnostics both need. */
@NullMarked
package io.fastdp.controller.host;

import org.jspecify.annotations.NullMarked;
