package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.bridge.NetworkTeardown;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.openvswitch.TunnelVports;
import io.fastdp.controller.datapath.selection.DataPathSelector;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.VportSpec;
import io.fastdp.tests.lab.Environment;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An agent that is killed while probing the kernel leaves a device that holds the VXLAN port, which must be cleaned up.
 */
class LeftoverProbeDeviceIT {
    private static final String PROBE = "vethwe-probe";
    private static final int PORT = 6784;

    @BeforeEach
    void requireKernel() {
        Environment.requireKernel();
    }

    @ParameterizedTest
    @CsvSource({"vxlan, BRIDGED_FASTDP", "vxlan, VXLAN", "vxlan, BRIDGE", "datapath, BRIDGED_FASTDP", "datapath, VXLAN"
    })
    void nextStartRemovesIt(String kind, BridgeType type) throws IOException {
        try (NetworkNamespace node = NetworkNamespace.create();
                RouteNetlink route = RouteNetlink.open(node.kernel())) {
            leave(kind, node, route);
            BridgePlan plan =
                    new BridgePlan(type, "weave", "datapath", MacAddress.parse("00:00:00:00:00:01"), 1376, PORT);

            BridgeState state =
                    node.call(() -> DataPathSelector.of(NetlinkKernel.host()).select(plan));

            assertThat(state.type()).isEqualTo(type);
            assertThat(route.links().list()).extracting(Link::name).doesNotContain(PROBE);
        }
    }

    @ParameterizedTest
    @CsvSource({"vxlan, reset", "datapath, reset", "vxlan, hand-back", "datapath, hand-back"})
    void leavingRemovesIt(String kind, String command) throws IOException {
        try (NetworkNamespace node = NetworkNamespace.create();
                RouteNetlink route = RouteNetlink.open(node.kernel())) {
            leave(kind, node, route);

            node.call(() -> command.equals("reset")
                    ? NetworkTeardown.removeAll(NetlinkKernel.host(), "weave", "datapath")
                    : NetworkTeardown.handBack(NetlinkKernel.host(), "weave", "datapath"));

            assertThat(route.links().list()).extracting(Link::name).containsExactly("lo");
        }
    }

    private static void leave(String kind, NetworkNamespace node, RouteNetlink route) throws IOException {
        if (kind.equals("vxlan")) {
            route.vxlan().create(PROBE, 0, Cidr.parseAddress("127.0.0.1"), PORT, LinkIndex.NONE);
            route.links().setUp(route.links().get(PROBE).orElseThrow().index());
            return;
        }
        try (OdpClient odp = OdpClient.open(node.kernel())) {
            DatapathIndex probe = odp.datapaths().create(PROBE, Set.of()).index();
            node.call(() -> new TunnelVports(route, odp)
                    .create(probe, new VportSpec.Vxlan(DeviceNames.vxlan(PORT), PORT), List.of(0)));
        }
    }
}
