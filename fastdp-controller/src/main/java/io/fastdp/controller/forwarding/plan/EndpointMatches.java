package io.fastdp.controller.forwarding.plan;

import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.learning.MacRange;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import java.util.List;
import java.util.Optional;

/**
 * Converts between a MAC address and the match for frames from local containers to it, row 1 of {@link FlowPlanner}. A
 * node has one such flow for every container in the network, so plans keep only the addresses. Immutable.
 *
 * @param template the match for the address zero
 */
record EndpointMatches(FlowMatch template) {
    /** For a plan without endpoints. */
    static final EndpointMatches NONE = new EndpointMatches(new FlowMatch(List.of()));

    EndpointMatches(ContainerPorts access) {
        this(MacRange.ethernet(access.fromContainers(), MacRange.ANY, MacRange.exactly(MacAddress.ZERO))
                .build());
    }

    /** Empty for an address that no endpoint can have. */
    Optional<FlowMatch> to(MacAddress mac) {
        return mac.isGroup() || mac.isZero() ? Optional.empty() : Optional.of(template.withEthernetDestination(mac));
    }

    /** The inverse of {@link #to}; empty for a match of another kind. */
    Optional<MacAddress> addressOf(FlowMatch match) {
        return match.ethernet().map(FlowKey.Ethernet::dst).filter(mac -> to(mac).equals(Optional.of(match)));
    }
}
