package io.fastdp.agent.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class HostIdentityKernelTest {
    @Test
    void findsABridgeWithoutAnIpAddress() throws IOException {
        KernelAccess.requireRoot();
        String mac = "4a:0f:f6:ec:1c:93";
        try (NetworkNamespace node = NetworkNamespace.create();
                RouteNetlink route = RouteNetlink.open(node.kernel())) {
            route.links().create(LinkSpec.bridge("weave").withMac(MacAddress.parse(mac)));

            assertThat(node.call(() -> new HostIdentity().macOf("weave"))).hasValue(mac);
            assertThat(node.call(() -> new HostIdentity().macOf("too-long-for-a-device")))
                    .isEmpty();
        }
    }
}
