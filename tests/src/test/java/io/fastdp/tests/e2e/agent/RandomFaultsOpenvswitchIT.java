package io.fastdp.tests.e2e.agent;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faultplan.Profile;
import io.fastdp.tests.lab.faultplan.RandomPlans;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.run.Seeds;
import org.junit.jupiter.api.Test;

/** Random plans with openvswitch on a kernel without nftables, most of them with a password. */
@Thorough
@OnKernel(LabKernel.UML)
@Needs(Need.LATEST_RELEASE)
@Seeds({1, 2, 3, 4, 5, 6})
class RandomFaultsOpenvswitchIT {
    @Test
    void invariantsHoldUnderRandomFaults() {
        Environment.requireKernel();
        RandomPlans.assertPasses(Profile.OPENVSWITCH);
    }
}
