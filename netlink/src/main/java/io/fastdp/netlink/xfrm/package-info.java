/**
 * IPsec in the kernel over netlink: security associations for ESP in transport mode and the policies that require them,
 * as values and one client ({@link io.fastdp.netlink.xfrm.XfrmNetlink}). IPv4 between hosts only, as the overlay needs
 * it.
 */
@NullMarked
package io.fastdp.netlink.xfrm;

import org.jspecify.annotations.NullMarked;
