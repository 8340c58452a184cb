/** Holds packets that firewall rules send to an NFQUEUE ({@link io.fastdp.netlink.queue.PacketQueue}). */
@NullMarked
package io.fastdp.netlink.queue;

import org.jspecify.annotations.NullMarked;
