package io.fastdp.tests.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two nodes whose kernel forwards by VXLAN devices, in ESP. */
class EncryptedTunnelsBench extends PairMeasurements {
    EncryptedTunnelsBench() {
        super(() -> Pair.start("--no-openvswitch", SharedPair.PASSWORD));
    }

    @Test
    @Order(1)
    void tcpAgainstEspByHand() throws IOException {
        TcpPath tunnels = new TcpPath("encrypted VXLAN devices", pair().left(), pair().right());
        try (HandPair hand = HandPair.start(pair().cluster(), pair().left().mtu(), true)) {
            TcpPath byHand = new TcpPath("ESP by hand", hand.left(), hand.right());

            TcpPath.measure(tunnels, byHand);

            assertThat(hand.one().packetsInEsp()).isGreaterThan(1000);
            tunnels.recordAgainst(byHand, Goal.atLeast(0.95));
        }
    }

    @ParameterizedTest
    @EnumSource
    @Order(2)
    void trafficOverRestart(Agent.End end) {
        Restart.of(pair(), "encrypted VXLAN devices", end).recordByKernel();
    }
}
