/** Decides which container owns an address. It uses no clocks, threads or I/O. */
@NullMarked
package io.fastdp.guard.owner;

import org.jspecify.annotations.NullMarked;
