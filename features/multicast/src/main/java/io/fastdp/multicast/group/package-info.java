/**
 * Multicast groups, and the values that say who wants their frames. It uses no clocks, threads or I/O.
 */
@NullMarked
package io.fastdp.multicast.group;

import org.jspecify.annotations.NullMarked;
