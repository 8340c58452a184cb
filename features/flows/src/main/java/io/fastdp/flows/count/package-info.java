/** Counts new connections in the kernel. */
@NullMarked
package io.fastdp.flows.count;

import org.jspecify.annotations.NullMarked;
