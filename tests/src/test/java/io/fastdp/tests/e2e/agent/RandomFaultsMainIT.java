package io.fastdp.tests.e2e.agent;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faultplan.Profile;
import io.fastdp.tests.lab.faultplan.RandomPlans;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.run.Seeds;
import org.junit.jupiter.api.Test;

/** Random plans in the main configuration. The outages of these seeds end just after each of the timeouts. */
@Thorough
@RunsIn(Configuration.MAIN)
@Needs(Need.LATEST_RELEASE)
@Seeds({1, 3, 5, 7, 9, 11, 13, 15, 17, 19})
class RandomFaultsMainIT {
    @Test
    void invariantsHoldUnderRandomFaults() {
        Environment.requireKernel();
        RandomPlans.assertPasses(Profile.MAIN);
    }
}
