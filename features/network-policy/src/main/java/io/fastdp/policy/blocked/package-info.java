/**
 * Logs and counts the connections that network policies block, from the packets that nftables sends to NFLOG. Start at
 * {@link io.fastdp.policy.blocked.BlockedPacketReader}.
 */
@NullMarked
package io.fastdp.policy.blocked;

import org.jspecify.annotations.NullMarked;
