package io.fastdp.nat.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteEntry;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.Routes;
import io.fastdp.netlink.route.RoutingRule;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TunnelRoutingKernelTest {
    private static final IpPrefix RANGE = IpPrefix.parse("247.67.0.0/20");

    @Test
    void ruleAndRouteHaveTheOriginThatNetworkdSpares() throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace host = NetworkNamespace.create();
                RouteNetlink kernel = RouteNetlink.open(host.kernel())) {
            Routes routes = kernel.routes();

            TunnelRouting.confine(routes, RANGE);
            TunnelRouting.confine(routes, RANGE);

            assertThat(routes.rules(RANGE.address()))
                    .filteredOn(rule -> rule.table() == 6790)
                    .extracting(RoutingRule::protocol)
                    .containsExactly(Route.KERNEL);
            assertThat(routes.entries(RANGE.address()))
                    .extracting(RouteEntry::protocol)
                    .containsExactly(Route.KERNEL);
            assertThat(TunnelRouting.remove(routes)).isTrue();
            assertThat(routes.entries(RANGE.address())).isEmpty();
        }
    }
}
