package io.fastdp.direct;

import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.direct.path.TunnelReason;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.PacketCount;
import java.net.Inet4Address;
import java.util.Optional;

/**
 * What direct routing needs from the rest of the agent. The thread of {@link DirectRouting} calls these methods several
 * times per second. They must not block, and should return the same object while nothing has changed.
 */
public interface DirectRoutingHost {
    /** The current forwarding state. */
    ForwardingState state();

    /** The address that is allocated for this node's probes; empty until the allocator has one. */
    Optional<Inet4Address> probeAddress();

    /** Why the agent's configuration rules direct routing out on this node, if it does. */
    Optional<TunnelReason> obstacle();

    /** Makes the next packet of every connection meet the rules of direct routing, because they have changed. */
    void clearCache();

    /** The traffic that the eBPF cache has sent to a peer's network card, past the counters of direct routing. */
    PacketCount sentByCache(MacAddress peer, boolean ipv6);
}
