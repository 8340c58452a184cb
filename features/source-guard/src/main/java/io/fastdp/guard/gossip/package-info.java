/** Exchanges the owned addresses between nodes. */
@NullMarked
package io.fastdp.guard.gossip;

import org.jspecify.annotations.NullMarked;
