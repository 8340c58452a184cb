/** The kernel state of direct routing: nftables tables, routes, routing rules and the bridge port for probes. */
@NullMarked
package io.fastdp.direct.kernel;

import org.jspecify.annotations.NullMarked;
