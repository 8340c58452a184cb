package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.bench.AttachRate;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.TcpPath;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.faults.FloodScenario;
import io.fastdp.tests.lab.faults.RestartUnderTraffic;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Measures two nodes that forward over unencrypted sleeve. */
@OnKernel(LabKernel.ANY)
class SleeveBench extends PairMeasurements {

    static final int SLEEVE = 6783;

    SleeveBench() {
        super(() -> NodePair.startSleeveOnly());
    }

    @Test
    @Order(1)
    void tcpAgainstVxlanDevice() throws IOException {
        TcpPath sleeve = new TcpPath("sleeve", pair().left(), pair().right());
        TcpPath device = TcpPath.ofVxlanDevice(pair().cluster());
        TcpPath underlay = TcpPath.ofUnderlay(pair().cluster());

        TcpPath.measure(sleeve, device, underlay);

        sleeve.record(Goal.atLeast(1500));
        sleeve.recordAgainst(device);
        device.record();
        underlay.record();
        AttachRate.record(pair().cluster().node(1), "sleeve");
    }

    @ParameterizedTest
    @EnumSource
    @Order(2)
    void silenceOverRestart(Agent.End end) {
        RestartUnderTraffic.of(pair(), "sleeve", end).recordByAgent();
    }

    @Test
    @Order(3)
    void tcpBesideFlood() throws Exception {
        List<byte[]> heard = FloodScenario.capture(pair(), SLEEVE, pair().left(), pair().right());
        FloodFigures.record(pair(), "sleeve", SLEEVE, pair().cluster().node(2), heard);
    }
}
