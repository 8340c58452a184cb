package io.fastdp.direct;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.direct.path.OwnedRange;
import io.fastdp.direct.path.TunnelReason;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;

/**
 * What direct routing needs from the rest of the agent. The thread of {@link DirectRouting} calls these methods several
 * times per second. They must not block, and should return the same object while nothing has changed.
 */
public interface DirectRoutingHost {
    /** The current forwarding state. */
    ForwardingState state();

    /** The containers that are attached to the bridge. */
    List<Attachment> containers();

    /** The allocator's ring, sorted by address; empty while the peers have not divided the range. */
    List<OwnedRange> ring();

    /** The address that is allocated for this node's probes; empty until the allocator has one. */
    Optional<Inet4Address> probeAddress();

    /** Why the agent's configuration rules direct routing out on this node, if it does. */
    Optional<TunnelReason> obstacle();

    /** Whether a neighbour entry of the bridge may have been deleted since the previous call. */
    boolean takeNeighbourDeleted();

    /**
     * Says whether direct packets may arrive. While they may, the host's firewall must forward packets between
     * container addresses to the bridge, and the bridge needs a neighbour entry for each local container.
     */
    void receiving(boolean mayArrive);
}
