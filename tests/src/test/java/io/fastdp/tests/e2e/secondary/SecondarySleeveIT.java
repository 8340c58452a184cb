package io.fastdp.tests.e2e.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Sleeve carries a secondary network, and its capture device on the host opens no way into the host. */
@RunsIn(Configuration.VXLAN)
@Thorough
class SecondarySleeveIT {
    private static final String GROUP = "239.1.2.3";

    @Test
    void podsReachEachOtherButNotTheHost() throws IOException {
        try (Cluster cluster =
                Cluster.startSleeveOnly(2, "--secondary", "--ipalloc-range=198.18.0.0/16", "--multicast-snooping")) {
            TestPod here = cluster.node(1).pod("here", "198.18.0.2/16");
            TestPod there = cluster.node(2).pod("there", "198.18.0.3/16");
            here.awaitPing(there, cluster::logs);
            try (GroupSender sender = GroupSender.open(here, GROUP);
                    GroupMember member = GroupMember.join(there, GROUP)) {
                member.awaitDatagram(sender, cluster::logs);
            }

            assertThat(new Bypasses(cluster.node(1), here).open()).isEmpty();
        }
    }
}
