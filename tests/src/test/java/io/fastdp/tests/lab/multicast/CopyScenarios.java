package io.fastdp.tests.lab.multicast;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import java.util.List;

/** Checks how many copies of a datagram leave the nodes of a cluster with snooping, whatever its data path. */
public final class CopyScenarios {
    /** An IPv4 and an IPv6 group. */
    private static final List<String> GROUPS = List.of("239.1.1.1", "ff15::1234");

    private CopyScenarios() {}

    /** In a full mesh, node 1 sends a copy to each other node for a control group, and to one for a subscriber. */
    public static void assertOneCopyForOneSubscriber(Cluster cluster) {
        Node first = cluster.node(1);
        TestPod from = pod(cluster, 1);
        TestPod to = pod(cluster, 2);
        try (GroupSender flooded = GroupSender.open(from, "224.0.0.200")) {
            flooded.awaitCopies(first, cluster.agents().size() - 1, cluster::logs);
        }
        for (String group : GROUPS) {
            try (GroupSender sender = GroupSender.open(from, group)) {
                sender.awaitCopies(first, 0, cluster::logs);
                try (GroupMember member = GroupMember.join(to, group)) {
                    member.assertEachOnce(sender, sender.awaitCopies(first, 1, cluster::logs));
                }
                sender.awaitCopies(first, 0, cluster::logs);
            }
        }
    }

    /** Node 2 relays between all other nodes, of which there are at least three. Node 1 sends. */
    public static void assertOneCopyForAllBehindARelay(Cluster star) {
        Node first = star.node(1);
        Node relay = star.node(2);
        TestPod from = pod(star, 1);
        TestPod third = pod(star, 3);
        TestPod fourth = pod(star, 4);
        for (String group : GROUPS) {
            try (GroupSender sender = GroupSender.open(from, group);
                    GroupMember one = GroupMember.join(third, group)) {
                one.awaitDatagram(sender, star::logs);
                one.assertEachOnce(sender, sender.awaitCopies(relay, 1, star::logs));
                try (GroupMember other = GroupMember.join(fourth, group)) {
                    sender.awaitCopies(relay, 2, star::logs);
                    List<Integer> numbers = sender.awaitCopies(first, 1, star::logs);
                    one.assertEachOnce(sender, numbers);
                    other.assertEachOnce(sender, numbers);
                }
            }
        }
        try (GroupSender unwanted = GroupSender.open(from, "239.2.2.2")) {
            unwanted.awaitCopies(first, 0, star::logs);
        }
    }

    private static TestPod pod(Cluster cluster, int node) {
        TestPod pod = cluster.node(node).pod("pod" + node, "10.32." + node + ".1/12");
        pod.addIpv6();
        return pod;
    }
}
