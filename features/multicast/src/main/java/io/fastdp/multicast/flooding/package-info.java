/** Measures how much of a node's traffic is multicast that snooping could keep away from nodes without subscribers. */
@NullMarked
package io.fastdp.multicast.flooding;

import org.jspecify.annotations.NullMarked;
