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

/** Random plans with the settings of the main configuration, but with VXLAN devices. */
@Thorough
@RunsIn(Configuration.MAIN)
@Needs(Need.LATEST_RELEASE)
@Seeds({2, 3, 4, 6, 7})
class RandomFaultsEncryptedVxlanIT {
    @Test
    void invariantsHoldUnderRandomFaults() {
        Environment.requireKernel();
        RandomPlans.assertPasses(Profile.MAIN_WITH_VXLAN_DEVICES);
    }
}
