package io.fastdp.tests.e2e;

import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Two nodes whose kernel forwards by VXLAN devices. */
@AnyKernel
class TunnelsBench extends PairMeasurements {
    TunnelsBench() {
        super(Pair::startByTunnels);
    }

    @Test
    @Order(1)
    void tcpAgainstVxlanDevice() throws IOException {
        TcpPath tunnels = new TcpPath("no openvswitch", pair().left(), pair().right());
        TcpPath device = TcpPath.ofVxlanDevice(pair().cluster());

        TcpPath.measure(tunnels, device);

        tunnels.record();
        tunnels.recordAgainst(device, Goal.atLeast(0.97));
    }
}
