/** Packets that rules of the packet filter log to a group of NFLOG ({@link io.fastdp.netlink.log.PacketLog}). */
@NullMarked
package io.fastdp.netlink.log;

import org.jspecify.annotations.NullMarked;
