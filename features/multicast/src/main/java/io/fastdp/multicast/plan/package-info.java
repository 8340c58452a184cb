/**
 * Computes which multicast groups this node sends to each neighbour. It uses no clocks, threads or I/O.
 */
@NullMarked
package io.fastdp.multicast.plan;

import org.jspecify.annotations.NullMarked;
