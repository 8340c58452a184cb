package io.fastdp.tests.e2e.multicast;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.AnyConfiguration;
import org.junit.jupiter.api.Test;

/** With {@code --multicast-snooping}, a group's datagrams leave a node only towards subscribers. */
@AnyConfiguration
@Smoke
class MulticastSnoopingIT {
    private static final String GROUP = "239.1.1.1";

    @Test
    void onlyTheNodeOfTheSubscriberGetsACopy() {
        try (Cluster cluster = Cluster.start(3, "--multicast-snooping")) {
            TestPod from = cluster.node(1).pod("sender", "10.32.1.1/12");
            TestPod to = cluster.node(2).pod("subscriber", "10.32.2.1/12");

            try (GroupSender sender = GroupSender.open(from, GROUP);
                    GroupMember member = GroupMember.join(to, GROUP)) {
                sender.awaitCopies(cluster.node(1), 1, cluster::logs);

                member.assertEachOnce(sender, sender.send(20));
            }
        }
    }
}
