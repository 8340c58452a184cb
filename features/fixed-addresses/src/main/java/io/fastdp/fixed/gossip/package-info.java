/** Tells all nodes who uses the addresses of the fixed range. */
@NullMarked
package io.fastdp.fixed.gossip;

import org.jspecify.annotations.NullMarked;
