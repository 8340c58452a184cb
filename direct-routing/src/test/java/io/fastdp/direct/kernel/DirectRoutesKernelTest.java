package io.fastdp.direct.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.DestinationPlanner.PeerRoute;
import io.fastdp.direct.path.PathId;
import io.fastdp.direct.path.Segment;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the routes of direct routing against the running kernel, in a network namespace. */
class DirectRoutesKernelTest {
    private static final PathId TO_A = new PathId(PeerName.of(0xa), false);
    private static final PathId TO_B = new PathId(PeerName.of(0xb), false);

    private TestNamespace host;
    private RouteNetlink route;
    private NodeSettings node;
    private Map<PathId, Agreement> agreed;

    @BeforeEach
    void openHost() throws IOException {
        host = TestNamespace.create();
        route = RouteNetlink.open(host.kernel());
        sh("ip link add weave up type veth peer name w1; ip link set w1 up;"
                + " ip link add eth0 up type veth peer name e1; ip link set e1 up");
        Link bridge = route.links().get("weave").orElseThrow();
        Link uplink = route.links().get("eth0").orElseThrow();
        node = new NodeSettings(
                bridge.index(),
                bridge.name(),
                bridge.mac(),
                bridge.index(),
                List.of(new NodeSettings.Network(
                        IpPrefix.parse("10.32.0.0/12"), TestNamespace.address("10.32.0.1"), true)));
        Segment segment = new Segment(uplink.index(), uplink.name(), uplink.mac(), true, false);
        agreed = Map.of(
                TO_A,
                new Agreement(segment, MacAddress.of(0xa), TestNamespace.address("10.40.0.1")),
                TO_B,
                new Agreement(segment, MacAddress.of(0xb), TestNamespace.address("10.44.0.1")));
    }

    @AfterEach
    void closeHost() {
        if (route != null) {
            route.close();
            host.close();
        }
    }

    private String sh(String line) throws IOException {
        return host.run("sh", "-ec", line);
    }

    private DirectRoutes start() throws IOException {
        DirectRoutes routes = new DirectRoutes(route, node);
        routes.reconcile(false);
        return routes;
    }

    private static Set<PeerRoute> plan(PathId path, String prefix) {
        return Set.of(new PeerRoute(path, IpPrefix.parse(prefix)));
    }

    @Test
    void adoptedRouteStaysUntilItIsPruned() throws IOException {
        start().update(agreed, plan(TO_B, "10.44.0.0/14"));
        DirectRoutes restarted = start();

        restarted.update(agreed, plan(TO_A, "10.40.0.0/14"));
        assertThat(sh("ip route show table 6783")).contains("10.44.0.0/14 via 10.44.0.1");

        restarted.reconcile(true);
        assertThat(sh("ip route show table 6783"))
                .doesNotContain("10.44.0.0/14")
                .contains("10.40.0.0/14 via 10.40.0.1");
    }

    @Test
    void adoptedRouteDoesNotCaptureAnAddressOfAPlannedOne() throws IOException {
        start().update(agreed, plan(TO_B, "10.40.0.7/32"));

        start().update(agreed, plan(TO_A, "10.40.0.0/14"));

        assertThat(sh("ip route show table 6783 match 10.40.0.7"))
                .hasLineCount(1)
                .contains("via 10.40.0.1");
    }

    @Test
    void removalLeavesNothing() throws IOException {
        String state = "ip -4 rule; ip -4 route show table all; ip -4 neigh";
        String before = sh(state);
        DirectRoutes routes = start();
        routes.update(agreed, plan(TO_A, "10.40.0.0/14"));
        routes.setReturnRoute(
                IpPrefix.parse("10.32.0.0/12"),
                Set.of(agreed.get(TO_A).segment().link()));
        assertThat(DirectRoutes.exist(route)).isTrue();

        DirectRoutes.remove(route);

        assertThat(sh(state)).isEqualTo(before);
        assertThat(DirectRoutes.exist(route)).isFalse();
    }
}
