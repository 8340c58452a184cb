package io.fastdp.tests.e2e.agent;

import io.fastdp.tests.lab.AnyKernel;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faultplan.Profile;
import io.fastdp.tests.lab.faultplan.RandomPlans;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Random plans with VXLAN devices. With those of {@link RandomFaultsOpenvswitchIT}, they cover every timeout. */
@Thorough
@AnyKernel
class RandomFaultsIT {
    @TestFactory
    Stream<DynamicTest> invariantsHoldUnderRandomFaults() {
        return RandomPlans.tests(Profile.VXLAN_DEVICES, 7, 14, Releases.previousProgram());
    }
}
