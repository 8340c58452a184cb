package io.fastdp.netlink.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.TestNamespace;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the filter of routing events against the running kernel, in a network namespace. */
class RoutingEventsKernelTest {
    @Test
    void entriesOfAnIgnoredBridgeAreLeftOut() throws IOException {
        try (TestNamespace host = TestNamespace.create();
                RouteNetlink route = RouteNetlink.open(host.kernel())) {
            host.run("sh", "-ec", "ip link add br0 type bridge; ip link add eth0 master br0 type veth peer name eth1");
            try (RoutingEvents events = RoutingEvents.open(host.kernel())) {
                events.ignoreEntriesOf(route.links().get("br0").orElseThrow().index());

                host.run("sh", "-ec", """
                        ip neighbour add 192.0.2.1 dev br0 lladdr 02:00:00:00:00:01
                        ip neighbour del 192.0.2.1 dev br0
                        bridge fdb add 02:00:00:00:00:01 dev eth0 master static
                        ip neighbour add 192.0.2.2 dev eth1 lladdr 02:00:00:00:00:02
                        ip rule add table 7""");

                List<RoutingEvents.Event> received = events.receive(Duration.ZERO);
                assertThat(received).contains(new RoutingEvents.RuleChanged());
                List<RouteEvent> others = received.stream()
                        .filter(RoutingEvents.Other.class::isInstance)
                        .map(event -> ((RoutingEvents.Other) event).event())
                        .toList();
                assertThat(others).noneMatch(RouteEvent.FdbChanged.class::isInstance);
                assertThat(others)
                        .filteredOn(RouteEvent.NeighbourChanged.class::isInstance)
                        .extracting(event -> ((RouteEvent.NeighbourChanged) event)
                                .neighbour()
                                .address())
                        .containsOnly(TestNamespace.address("192.0.2.2"));
            }
        }
    }
}
