package io.fastdp.controller.addressing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.addressing.RouteOverlap.HostRoute;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkDetails;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RouteOverlapTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");
    private static final LinkIndex ETH0 = new LinkIndex(2);
    private static final LinkIndex WEAVE = new LinkIndex(3);
    private static final LinkIndex DOCKER0 = new LinkIndex(4);

    private final List<Link> links = new ArrayList<>(List.of(
            link(ETH0, "eth0", "", Optional.empty()),
            link(WEAVE, "weave", "bridge", Optional.empty()),
            link(DOCKER0, "docker0", "bridge", Optional.empty())));

    @ParameterizedTest
    @ValueSource(strings = {"10.40.0.0/16", "10.32.0.0/12", "10.0.0.0/8", "10.47.255.255/32"})
    void aRouteIntoOrAroundTheRangeOverlaps(String destination) {
        assertThat(find(route("192.168.0.0/16", ETH0), route(destination, ETH0)))
                .contains(new HostRoute(Cidr.parse(destination), Optional.of("eth0")));
    }

    @Test
    void theDefaultRouteAndAdjacentRoutesDoNotOverlap() {
        assertThat(find(route("0.0.0.0/0", ETH0), route("10.48.0.0/16", ETH0), route("10.31.0.0/16", ETH0)))
                .isEmpty();
    }

    @Test
    void aRouteOverlapsOnlyIfItReachesBeyondTheServiceRange() {
        assertThat(find(route("10.42.0.0/16", ETH0), route("10.42.0.1/32", ETH0)))
                .isEmpty();
        assertThat(find(route("10.42.0.0/16", ETH0), route("10.42.0.0/15", ETH0)))
                .contains(new HostRoute(Cidr.parse("10.42.0.0/15"), Optional.of("eth0")));
    }

    @Test
    void aRouteWithoutADeviceOverlaps() {
        assertThat(find(Route.via(RANGE.prefix(), Cidr.parseAddress("192.0.2.1"))))
                .contains(new HostRoute(RANGE, Optional.empty()));
    }

    @Test
    void theRouteOverTheContainerBridgeDoesNotOverlap() {
        assertThat(find(route("10.32.0.0/12", WEAVE))).isEmpty();
    }

    @Test
    void aRouteOverAnotherBridgeOverlapsUntilThatBridgeIsJoined() {
        assertThat(find(route("10.32.0.0/12", DOCKER0))).isPresent();

        links.add(link(new LinkIndex(5), "vethwebgdocker0", "veth", Optional.of(DOCKER0)));

        assertThat(find(route("10.32.0.0/12", DOCKER0))).isEmpty();
    }

    private Optional<HostRoute> find(Route... routes) {
        return RouteOverlap.find(
                RANGE,
                List.of(IpPrefix.parse("10.42.0.0/16"), IpPrefix.parse("fd00::/112")),
                "weave",
                links,
                List.of(routes));
    }

    private static Route route(String destination, LinkIndex link) {
        return Route.onLink(Cidr.parse(destination).prefix(), link);
    }

    private static Link link(LinkIndex index, String name, String kind, Optional<LinkIndex> master) {
        LinkDetails details = new LinkDetails(
                Optional.of(kind), Optional.empty(), Optional.empty(), Optional.empty(), OptionalInt.empty());
        return new Link(index, name, 0, MacAddress.ZERO, 1500, master, Optional.empty(), details);
    }
}
