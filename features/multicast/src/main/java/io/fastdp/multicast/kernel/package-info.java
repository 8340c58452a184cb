/** Applies the multicast filter to the VXLAN packets that the kernel sends, with an nftables table. */
@NullMarked
package io.fastdp.multicast.kernel;

import org.jspecify.annotations.NullMarked;
