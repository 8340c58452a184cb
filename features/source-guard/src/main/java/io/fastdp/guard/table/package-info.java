/** The nftables tables that drop a container's claims on addresses that it does not own. */
@NullMarked
package io.fastdp.guard.table;

import org.jspecify.annotations.NullMarked;
