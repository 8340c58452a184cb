package io.fastdp.netlink.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.TestNamespace;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rules for marked packets and the routes of their tables against the running kernel, in a network namespace. */
class PolicyRoutingKernelTest {
    private static final int TABLE = 7000;

    private TestNamespace host;
    private RouteNetlink route;

    @BeforeEach
    void openHost() throws IOException {
        host = TestNamespace.create();
        route = RouteNetlink.open(host.kernel());
        sh("ip link add eth0 up type veth peer name eth1; ip link set eth1 up");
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

    private LinkIndex link(String name) throws IOException {
        return route.links().get(name).orElseThrow().index();
    }

    private Route via(String prefix, String gateway) throws IOException {
        return new Route(
                IpPrefix.parse(prefix),
                Optional.of(link("eth0")),
                Optional.of(TestNamespace.address(gateway)),
                Optional.empty(),
                TABLE,
                Route.STATIC,
                Route.Scope.UNIVERSE,
                OptionalInt.empty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void markRuleIsAddedAndDeletedOnce(boolean ipv6) throws IOException {
        MarkRule rule = new MarkRule(77, ipv6, 0x100, 0x300, "eth0", TABLE, Route.STATIC);
        String list = "ip -details " + (ipv6 ? "-6" : "-4") + " rule";

        assertThat(route.routes().add(rule)).isTrue();
        assertThat(route.routes().add(rule)).isFalse();
        assertThat(sh(list)).contains("77:\tfrom all fwmark 0x100/0x300 iif eth0 lookup 7000 proto static");

        assertThat(route.routes().delete(rule)).isTrue();
        assertThat(route.routes().delete(rule)).isFalse();
        assertThat(sh(list)).doesNotContain("fwmark");
    }

    @Test
    void markRuleWithoutALinkMatchesAny() throws IOException {
        route.routes().add(new MarkRule(77, false, 1, 1, "", TABLE, Route.STATIC));

        assertThat(sh("ip rule")).contains("fwmark 0x1/0x1 lookup 7000");
    }

    @Test
    void tableListsOnlyItsOwnRoutesOfOneVersion() throws IOException {
        assertThat(route.routes().inTable(TABLE, false)).isEmpty();
        assertThat(route.routes().inTable(TABLE, true)).isEmpty();
        Route ipv4 = via("10.40.0.0/14", "10.40.0.1");
        Route ipv6 = via("fd00::/110", "fe80::1");
        sh("ip route add 10.1.0.0/16 dev eth0; ip route add 10.2.0.0/16 dev eth0 table 7001");

        sh("ip route add 10.40.0.0/14 via 10.40.0.1 dev eth0 onlink proto static table 7000");
        sh("ip route add fd00::/110 via fe80::1 dev eth0 proto static table 7000");

        assertThat(route.routes().inTable(TABLE, false)).containsExactly(ipv4);
        assertThat(route.routes().inTable(TABLE, true)).containsExactly(ipv6);
    }

    @Test
    void linkThatIsNoBondHasNoBondMode() throws IOException {
        assertThat(route.links().bondMode(link("eth0"))).isEmpty();
    }
}
