/** {@code fastdp drops}, which watches a container's real traffic and says why packets are dropped (ADR 71). */
@NullMarked
package io.fastdp.diagnostics.drops;

import org.jspecify.annotations.NullMarked;
