/** Listens to IGMP and MLD on this node's bridge, and queries its containers. Start at {@code Snooper}. */
@NullMarked
package io.fastdp.multicast.snoop;

import org.jspecify.annotations.NullMarked;
