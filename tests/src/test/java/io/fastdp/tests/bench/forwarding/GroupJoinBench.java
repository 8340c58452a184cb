package io.fastdp.tests.bench.forwarding;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures how soon multicast snooping follows a container that joins a group, leaves it, or is removed. */
@OnKernel(LabKernel.ANY)
class GroupJoinBench {
    private static final int ROUNDS = 5;
    private static final String GROUP = "239.1.2.3";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void joinsAndLeaves(boolean sleeve) {
        String path = sleeve ? "sleeve" : "VXLAN devices";
        try (Cluster cluster = sleeve
                ? Cluster.startSleeveOnly(3, "--multicast-snooping")
                : Cluster.start(3, "--no-openvswitch", "--multicast-snooping")) {
            TestPod source = cluster.node(1).pod("source", "10.32.1.1/12");
            TestPod subscriber = cluster.node(2).pod("subscriber", "10.32.2.1/12");
            MulticastTraffic.awaitReachable(List.of(source, subscriber));
            List<Double> joins = new ArrayList<>();
            List<Double> leaves = new ArrayList<>();
            try (GroupSender sender = GroupSender.open(source, GROUP)) {
                secondsUntilNoCopies(cluster, sender);
                for (int round = 0; round < ROUNDS; round++) {
                    long start = System.nanoTime();
                    try (GroupMember member = GroupMember.join(subscriber, GROUP)) {
                        joins.add((firstArrival(member, sender) - start) / 1e6);
                    }
                    leaves.add(secondsUntilNoCopies(cluster, sender));
                }
                try (GroupMember member = GroupMember.join(subscriber, GROUP)) {
                    member.awaitDatagram(sender, cluster::logs);
                    // Without its interface, the container cannot report that it leaves.
                    subscriber.run("ip", "link", "delete", subscriber.device()).orFail();
                    double seconds = secondsUntilNoCopies(cluster, sender);
                    record(path + ": from a subscriber's removal until the copies stop", seconds, "s", 10);
                }
            }
            record(path + ": from a join until the first datagram, slowest", Collections.max(joins), "ms", 200);
            record(path + ": from a leave until the copies stop, slowest", Collections.max(leaves), "s", 10);
        }
    }

    /** Sends a datagram every two milliseconds, and returns the time at which the first of them arrived. */
    private static long firstArrival(GroupMember member, GroupSender sender) {
        long deadline = System.nanoTime() + Lab.COMMAND_LIMIT.toNanos();
        while (member.arrivals(sender).isEmpty() && System.nanoTime() < deadline) {
            sender.send(1);
            Await.pause(Duration.ofMillis(2));
        }
        return member.arrivals(sender).get(0).nanos();
    }

    private static double secondsUntilNoCopies(Cluster cluster, GroupSender sender) {
        long start = System.nanoTime();
        sender.awaitCopies(cluster.node(1), 0, cluster::logs);
        return (System.nanoTime() - start) / 1e9;
    }

    private static void record(String what, double measured, String unit, double goal) {
        Figures.record(Subject.CHANGES, "multicast snooping, " + what, measured, unit, Goal.atMost(goal));
    }
}
