package io.fastdp.tests.e2e.policy;

import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.policy.SeededFlows;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** IPVS forwards through the output hook, where the history must count too. */
@Thorough
@Needs(Need.IPVSADM)
class FlowHistoryIpvsIT {
    @Test
    void connectionsThroughServicesAreCounted() throws IOException {
        try (SeededFlows flows = new SeededFlows()) {
            flows.start(SimulatedKubeProxy::ipvs);
            flows.awaitNamed(); // The agents notice IPVS when they read the counters.

            FlowHistoryIT.assertExact(flows);
        }
    }
}
