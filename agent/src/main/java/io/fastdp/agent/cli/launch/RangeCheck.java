package io.fastdp.agent.cli.launch;

import io.fastdp.controller.addressing.RouteOverlap;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.IpPrefix;
import java.util.List;
import java.util.Optional;

/**
 * Checks at launch whether the container address range overlaps a route of the host. {@link RouteOverlap} defines which
 * routes count as overlapping.
 */
public final class RangeCheck {
    private RangeCheck() {}

    /** Returns the range if it is the default, and empty if the operator set {@code --ipalloc-range}. */
    public static Optional<Cidr> rangeIfDefault(LaunchConfig config) {
        boolean chosen = config.given().containsKey(LaunchFlag.IPALLOC_RANGE.flagName());
        return chosen ? Optional.empty() : config.ipam().range();
    }

    /**
     * Returns Weave Net's error message for the first overlapping route, or empty if there is none.
     *
     * @param bridge the container bridge, whose own routes are ignored
     * @param services the Kubernetes Service ranges, into which the host may have routes
     */
    public static Optional<String> overlap(String bridge, Cidr range, List<IpPrefix> services) throws NetlinkException {
        return RouteOverlap.onHost(range, services, bridge)
                .map(route -> "Network " + range + " overlaps with existing route " + route.destination() + " on host");
    }
}
