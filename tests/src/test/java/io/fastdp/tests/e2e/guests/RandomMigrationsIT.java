package io.fastdp.tests.e2e.guests;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faultplan.Profile;
import io.fastdp.tests.lab.faultplan.RandomPlans;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.run.Seeds;
import org.junit.jupiter.api.Test;

/** Random plans in which agents fail while a guest migrates. */
@Thorough
@RunsIn({Configuration.VXLAN, Configuration.MAIN})
@Seeds({1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
class RandomMigrationsIT {
    @Test
    void onlyTheGuestsPortSpeaksForIt() {
        RandomPlans.assertMigrationsPass(
                Environment.configuration() == Configuration.MAIN ? Profile.MAIN : Profile.VXLAN_DEVICES);
    }
}
