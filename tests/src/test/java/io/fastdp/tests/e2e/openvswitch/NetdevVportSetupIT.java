package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.bridge.NetworkTeardown;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.tests.lab.faults.WithoutVxlanVportType;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of device setup, on a kernel where the VXLAN vport is a netdev vport. */
@WithoutVxlanVportType
class NetdevVportSetupIT extends BridgeSetupIT {

    @ParameterizedTest
    @EnumSource(names = {"BRIDGED_FASTDP", "FASTDP"})
    void handBackLeavesABridgeWithoutADatapath(BridgeType type) throws IOException {
        try (Pods pods = new Pods()) {
            ensure(plan(type, 1376));
            Link pod = attach(pods.start());

            node.call(() -> NetworkTeardown.handBack(NetlinkKernel.host(), "weave", "datapath"));

            assertThat(links())
                    .containsExactlyInAnyOrder("lo", "weave", DeviceNames.ROUTER_PORT, DeviceNames.CAPTURE, pod.name());
            assertPluggedIn(pod);
        }
    }
}
