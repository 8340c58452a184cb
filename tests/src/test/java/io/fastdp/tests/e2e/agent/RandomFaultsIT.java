package io.fastdp.tests.e2e.agent;

import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faultplan.Profile;
import io.fastdp.tests.lab.faultplan.RandomPlans;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.run.Seeds;
import org.junit.jupiter.api.Test;

/** Random plans with VXLAN devices. */
@Thorough
@RunsIn(Configuration.VXLAN)
@Needs(Need.LATEST_RELEASE)
@Seeds({7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
class RandomFaultsIT {
    @Test
    void invariantsHoldUnderRandomFaults() {
        RandomPlans.assertPasses(Profile.VXLAN_DEVICES);
    }
}
