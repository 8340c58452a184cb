package io.fastdp.tests.e2e.sleeve;

import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.FloodScenario;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import org.junit.jupiter.api.Test;

/** An agent survives floods of forged packets on the sleeve port. */
@RunsIn(Configuration.VXLAN)
@Thorough
class SleeveFloodIT {

    private static final int SLEEVE = 6783;

    @Test
    void goodTrafficGoesOn() throws Exception {
        try (NodePair pair = NodePair.startSleeveOnly()) {
            FloodScenario.assertSurvived(pair, "plain sleeve", SLEEVE);
        }
    }

    @Test
    void goodSealedTrafficGoesOn() throws Exception {
        try (NodePair pair = NodePair.startSleeveOnly("--password=wfvAwt7sj")) {
            FloodScenario.assertSurvived(pair, "sealed sleeve", SLEEVE);
        }
    }
}
