package io.fastdp.multicast.trace;

import static com.google.common.net.InetAddresses.forString;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.diagnostics.testing.FakeNode;
import io.fastdp.diagnostics.trace.LocalSource;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupSenderTest {
    private FakeNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new FakeNode();
    }

    private GroupSender read(String group) throws IOException {
        try (RouteNetlink route = RouteNetlink.open(node.kernel)) {
            return GroupSender.read(route, new LocalSource("this host", List.of(), "weave"), forString(group));
        }
    }

    @Test
    void hostSendsFromTheBridgeWhereverItRoutesTheGroup() throws IOException {
        node.kernel.routeAllBy(node.uplink, Optional.empty());

        GroupSender sender = read("239.1.1.1");

        assertThat(sender.routedBy()).contains("eth0");
        assertThat(sender.device()).isEqualTo("weave");
        assertThat(sender.address()).contains(forString("10.32.0.1"));
    }

    @Test
    void ipv4HostHasNeitherAnAddressNorARouteForAnIpv6Group() throws IOException {
        GroupSender sender = read("ff15::1");

        assertThat(sender.address()).isEmpty();
        assertThat(sender.routedBy()).isEmpty();
    }
}
