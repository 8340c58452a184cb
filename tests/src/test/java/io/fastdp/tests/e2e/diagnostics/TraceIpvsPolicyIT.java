package io.fastdp.tests.e2e.diagnostics;

import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** {@code fastdp trace} with network policies, IPVS services and the fast datapath combined. Takes minutes. */
@Thorough
@Needs(Need.IPVSADM)
class TraceIpvsPolicyIT {
    private static final int SITUATIONS = 5;

    @Test
    void packetsTakeThePredictedPath() throws IOException {
        new TraceIT().assertPredicted(SITUATIONS, SimulatedKubeProxy::ipvs);
    }

    @Test
    void serviceIsPredictedWhicheverPodItChooses() throws IOException {
        new TraceIT().serviceIsPredictedWhicheverPodItChooses("IPVS");
    }

    @Test
    void serviceWithoutPodsIsTheReason() throws IOException {
        new TraceIT().serviceWithoutPodsIsTheReason("IPVS");
    }
}
