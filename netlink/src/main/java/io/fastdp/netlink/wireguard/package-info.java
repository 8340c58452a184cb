/** WireGuard's generic netlink family ({@code linux/wireguard.h}): the keys and peers of a device. */
@NullMarked
package io.fastdp.netlink.wireguard;

import org.jspecify.annotations.NullMarked;
