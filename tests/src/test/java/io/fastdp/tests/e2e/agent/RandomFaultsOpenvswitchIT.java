package io.fastdp.tests.e2e.agent;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faultplan.Profile;
import io.fastdp.tests.lab.faultplan.RandomPlans;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Random plans with openvswitch, most of them with a password. */
@Thorough
class RandomFaultsOpenvswitchIT {
    @TestFactory
    Stream<DynamicTest> invariantsHoldUnderRandomFaults() {
        Environment.requireKernel();
        return RandomPlans.tests(Profile.OPENVSWITCH, 1, 6, Releases.previousProgram());
    }
}
