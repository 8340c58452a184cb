package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.CopyScenarios;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import org.junit.jupiter.api.Test;

/** Counts the copies of a group's datagrams with openvswitch. The emulated CPU is too slow for more than three nodes. */
@Thorough
class MulticastCopiesDatapathIT {
    private static final String GROUP = "239.1.2.3";

    @Test
    void copiesAreFilteredBeforeTheyAreEncrypted() {
        try (Cluster cluster = Cluster.start(2, "--multicast-snooping", "--password=a-long-enough-password")) {
            CopyScenarios.assertOneCopyForOneSubscriber(cluster);

            assertThat(cluster.node(1).flows()).isNotEmpty();
            assertThat(cluster.node(1).countXfrm("state")).isPositive();
        }
    }

    @Test
    void relayPassesAGroupOnOnlyWhileItHasASubscriber() {
        try (Cluster line = Cluster.startLine("--multicast-snooping")) {
            Node first = line.node(1);
            Node relay = line.node(2);
            TestPod far = line.node(3).pod("far", "10.32.3.1/12");
            try (GroupSender sender = GroupSender.open(first.pod("source", "10.32.1.1/12"), GROUP);
                    GroupMember onRelay = GroupMember.join(relay.pod("near", "10.32.2.1/12"), GROUP)) {
                onRelay.awaitDatagram(sender, line::logs);
                onRelay.assertEachOnce(sender, sender.awaitCopies(relay, 0, line::logs));

                try (GroupMember behind = GroupMember.join(far, GROUP)) {
                    behind.assertEachOnce(sender, sender.awaitCopies(relay, 1, line::logs));
                    behind.assertEachOnce(sender, sender.awaitCopies(first, 1, line::logs));
                }

                sender.awaitCopies(relay, 0, line::logs);
            }
            assertThat(relay.flows()).isNotEmpty();
        }
    }
}
