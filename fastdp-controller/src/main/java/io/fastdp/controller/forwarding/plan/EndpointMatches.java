package io.fastdp.controller.forwarding.plan;

import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.learning.MacRange;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the matches for frames from local containers to one MAC address, row 1 of {@link FlowPlanner}. A node has one
 * such match for every container in the network, so they share all objects except the Ethernet key. Immutable.
 */
final class EndpointMatches {
    private final FlowMatch template;

    EndpointMatches(ContainerPorts access) {
        template = MacRange.ethernet(access.fromContainers(), MacRange.ANY, MacRange.exactly(MacAddress.ZERO))
                .build();
    }

    /** Empty for an address that no endpoint can have. */
    Optional<FlowMatch> to(MacAddress mac) {
        if (mac.isGroup() || mac.isZero()) {
            return Optional.empty();
        }
        List<FlowMatch.Field> fields = new ArrayList<>(template.fields());
        fields.replaceAll(field -> field.key() instanceof FlowKey.Ethernet
                ? new FlowMatch.Field(new FlowKey.Ethernet(MacAddress.ZERO, mac), field.mask())
                : field);
        return Optional.of(new FlowMatch(fields));
    }
}
