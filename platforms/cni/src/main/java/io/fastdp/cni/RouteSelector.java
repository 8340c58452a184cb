package io.fastdp.cni;

import com.google.common.collect.ImmutableList;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.netlink.route.IpPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the routes of a container's interface on a primary or secondary network. Immutable. */
record RouteSelector(NetworkConfig config, boolean isSecondary) {
    /** Every interface has a route to this prefix already, so only a more specific route has an effect. */
    private static final PodRoute KERNEL_MULTICAST = new PodRoute(IpPrefix.parse("ff00::/8"), Optional.empty());

    /** The routes to add. A secondary network leaves the default route to the primary one, and takes multicast. */
    List<PodRoute> inContainer(List<PodRoute> routes, boolean hasIpv6) {
        List<PodRoute> all = new ArrayList<>(permitted(routes));
        if (isSecondary && config.multicastRoute()) {
            all.add(PodRoute.MULTICAST);
            if (hasIpv6) {
                all.add(PodRoute.MULTICAST_IPV6);
            }
        }
        return all.stream()
                .map(route -> route.equals(KERNEL_MULTICAST) ? PodRoute.MULTICAST_IPV6 : route)
                .distinct()
                .toList();
    }

    ImmutableList<PodRoute> permitted(List<PodRoute> routes) {
        return routes.stream()
                .filter(route -> !isSecondary || !route.isDefault())
                .collect(ImmutableList.toImmutableList());
    }

    /** Returns the routes to use with a delegated IPAM plugin: the configured routes, or else the plugin's routes, or
     * else default routes via its gateways. */
    List<PodRoute> delegated(CniResult ipamResult) {
        Stream<PodRoute> routes = ipamResult.routes().stream();
        if (config.ipam().routes().isPresent()) {
            routes = config.ipam().routes().get().stream()
                    .filter(route -> !route.isIpv6() || !ipamResult.ipv6().isEmpty());
        } else if (ipamResult.routes().isEmpty()) {
            routes = Stream.of(PodRoute.DEFAULT, PodRoute.DEFAULT_IPV6)
                    .filter(route -> ipamResult.gateway(route).isPresent());
        }
        return routes.map(route -> route.via(ipamResult.gateway(route))).toList();
    }
}
