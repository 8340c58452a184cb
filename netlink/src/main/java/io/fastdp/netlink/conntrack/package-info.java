/** The connections that the kernel tracks ({@link io.fastdp.netlink.conntrack.ConntrackNetlink}). */
@NullMarked
package io.fastdp.netlink.conntrack;

import org.jspecify.annotations.NullMarked;
