package io.fastdp.tests.e2e.multicast;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.CopyScenarios;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import org.junit.jupiter.api.Test;

/** Counts the copies of a group's datagrams with VXLAN devices and with sleeve. */
@RunsIn(Configuration.VXLAN)
@Thorough
class MulticastCopiesIT {
    private static final String SNOOPING = "--multicast-snooping";
    private static final String VXLAN_DEVICES = "--no-openvswitch";

    @Test
    void oneOfNineNodesGetsACopyOverVxlan() {
        try (Cluster cluster = Cluster.start(10, SNOOPING, VXLAN_DEVICES)) {
            CopyScenarios.assertOneCopyForOneSubscriber(cluster);
        }
    }

    @Test
    void oneOfNineNodesGetsACopyOverSleeve() {
        try (Cluster cluster = Cluster.startSleeveOnly(10, SNOOPING)) {
            CopyScenarios.assertOneCopyForOneSubscriber(cluster);
        }
    }

    @Test
    void copiesAreFilteredOnAnIpv6Underlay() {
        try (Cluster cluster = Cluster.start(Lab.open(Lab.Underlay.IPV6), 3, SNOOPING, VXLAN_DEVICES)) {
            CopyScenarios.assertOneCopyForOneSubscriber(cluster);
        }
    }

    @Test
    void relayOverVxlanGetsOneCopyForAllSubscribersBehindIt() {
        try (Cluster cluster = Cluster.startStar(4, "fastdp", SNOOPING, VXLAN_DEVICES)) {
            CopyScenarios.assertOneCopyForAllBehindARelay(cluster);
        }
    }

    @Test
    void relayOverSleeveGetsOneCopyForAllSubscribersBehindIt() {
        try (Cluster cluster = Cluster.startStar(4, "sleeve", SNOOPING, "--no-fastdp")) {
            CopyScenarios.assertOneCopyForAllBehindARelay(cluster);
        }
    }
}
