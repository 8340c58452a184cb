package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.TcpPath;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.faults.FloodScenario;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Measures two nodes that forward over encrypted sleeve. */
@OnKernel(LabKernel.ANY)
class EncryptedSleeveBench extends PairMeasurements {

    EncryptedSleeveBench() {
        super(() -> NodePair.startSleeveOnly("--password=wfvAwt7sj"));
    }

    @Test
    @Order(1)
    void tcpAgainstVxlanDevice() throws IOException {
        TcpPath encrypted = new TcpPath("encrypted sleeve", pair().left(), pair().right());
        TcpPath device = TcpPath.ofVxlanDevice(pair().cluster());

        TcpPath.measure(encrypted, device);

        encrypted.record(Goal.atLeast(800));
        encrypted.recordAgainst(device);
    }

    @Test
    @Order(2)
    void tcpBesideFlood() throws Exception {
        List<byte[]> heard = FloodScenario.capture(pair(), SleeveBench.SLEEVE, pair().left(), pair().right());
        FloodFigures.record(
                pair(), "encrypted sleeve", SleeveBench.SLEEVE, pair().cluster().node(2), heard);
    }
}
