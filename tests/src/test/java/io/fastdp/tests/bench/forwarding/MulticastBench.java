package io.fastdp.tests.bench.forwarding;

import com.google.common.math.Quantiles;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.api.Test;

/** Measures a sender's CPU time per multicast and unicast datagram among ten nodes, with and without snooping. */
@OnKernel(LabKernel.ANY)
class MulticastBench {
    private static final String GROUP = "239.1.1.1";
    private static final int NODES = 10;
    private static final int ROUNDS = 2000;

    /** Far shorter than a time slice, so that few bursts include the time of other processes. */
    private static final int BURST = 4;

    /** The kernel would otherwise receive each copy on the sender's thread. Heartbeats are smaller or larger. */
    private static final String SINK = "table bridge sink { chain inbound { type filter hook prerouting priority -300;"
            + " meta length 900-1100 meta l4proto udp drop; }; }";

    private interface Burst {
        void send() throws IOException;
    }

    /** The last node runs without the flag, so that both kinds of sender can take turns in one cluster. */
    @Test
    void tenNodesWithOneSubscriber() throws IOException {
        try (Cluster cluster = Cluster.start(NODES, "--no-openvswitch", "--multicast-snooping")) {
            cluster.agent(NODES).stop();
            cluster.relaunchWith(NODES, "--no-openvswitch").awaitEstablished("fastdp", NODES - 1);
            TestPod with = cluster.node(1).pod("with", "10.32.1.1/12");
            TestPod without = cluster.node(NODES).pod("without", "10.32.10.1/12");
            TestPod receiver = cluster.node(2).pod("receiver", "10.32.2.1/12");
            with.awaitPing(receiver, cluster::logs);
            without.awaitPing(receiver, cluster::logs);

            try (GroupSender filtered = GroupSender.open(with, GROUP);
                    GroupSender flooded = GroupSender.open(without, GROUP);
                    GroupMember member = GroupMember.join(cluster.node(NODES).pod("member", "10.32.10.2/12"), GROUP)) {
                member.awaitDatagram(filtered, cluster::logs);
                filtered.awaitCopies(cluster.node(1), 1, cluster::logs);
                flooded.awaitCopies(cluster.node(NODES), NODES - 1, cluster::logs);
                recordCopies("with", filtered.count(cluster.node(1)), Goal.atMost(1));
                recordCopies("without", flooded.count(cluster.node(NODES)), Goal.atMost(NODES - 1));
            }
            Lab.shell("nft '" + SINK + "'").orFail();
            try (GroupSender filtered = GroupSender.open(with, GROUP);
                    GroupSender flooded = GroupSender.open(without, GROUP);
                    DatagramChannel one = open(with);
                    DatagramChannel other = open(without)) {
                compare("multicast", () -> filtered.send(BURST), () -> flooded.send(BURST));
                compare("unicast", unicast(one, receiver), unicast(other, receiver));
            } finally {
                Lab.shell("nft delete table bridge sink").orFail();
            }
        }
    }

    private static void recordCopies(String kind, GroupSender.Count count, Goal goal) {
        String what = "ten nodes, one subscriber: copies of a datagram " + kind + " snooping";
        Figures.record(Subject.PATHS, what, count.perDatagram(), "copies", goal);
    }

    private static DatagramChannel open(TestPod pod) throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(pod.namespace())) {
            return namespace.call(() -> DatagramChannel.open(StandardProtocolFamily.INET));
        }
    }

    private static Burst unicast(DatagramChannel channel, TestPod to) {
        InetSocketAddress discard = new InetSocketAddress(to.address(), 9);
        ByteBuffer datagram = ByteBuffer.allocate(900);
        return () -> {
            for (int i = 0; i < BURST; i++) {
                channel.send(datagram.clear(), discard);
            }
        };
    }

    /** The kernel takes a datagram to the uplink within the system call. Medians leave out interrupted bursts. */
    private static void compare(String traffic, Burst with, Burst without) throws IOException {
        double[] first = new double[ROUNDS];
        double[] second = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            first[round] = microsPerDatagram(with);
            second[round] = microsPerDatagram(without);
        }
        String what = "ten nodes: the sender's CPU time per " + traffic + " datagram ";
        Figures.record(Subject.PATHS, what + "with snooping", Quantiles.median().compute(first), "µs");
        Figures.record(
                Subject.PATHS, what + "without snooping", Quantiles.median().compute(second), "µs");
    }

    private static double microsPerDatagram(Burst burst) throws IOException {
        long start = System.nanoTime();
        burst.send();
        return (System.nanoTime() - start) / 1e3 / BURST;
    }
}
