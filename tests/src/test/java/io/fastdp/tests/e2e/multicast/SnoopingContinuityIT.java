package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.multicast.GroupStream;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Snooping costs a subscriber no datagram while agents end or hang, paths change, and others join and leave. The sender
 * is on node 1 and the subscriber on node 2.
 */
@RunsIn(Configuration.VXLAN)
@Thorough
class SnoopingContinuityIT {
    private static final String GROUP = "239.1.2.3";
    private static final String OTHER_GROUP = "239.4.5.6";
    private static final String VXLAN_DEVICES = "--no-openvswitch";

    private Cluster cluster;
    private TestPod source;
    private TestPod subscriber;
    private TestPod bystander;

    @BeforeEach
    void startThreeNodes() {
        cluster = Cluster.start(3, VXLAN_DEVICES, "--multicast-snooping");
        source = cluster.node(1).pod("source", "10.32.1.1/12");
        subscriber = cluster.node(2).pod("subscriber", "10.32.2.1/12");
        bystander = cluster.node(3).pod("bystander", "10.32.3.1/12");
        MulticastTraffic.awaitReachable(List.of(source, subscriber, bystander));
        awaitFiltering();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Waits until node 1 sends no copy of a group without subscribers. The streams' datagrams would be counted, too. */
    private void awaitFiltering() {
        try (GroupSender sender = GroupSender.open(source, OTHER_GROUP)) {
            sender.awaitCopies(cluster.node(1), 0, cluster::logs);
        }
    }

    /** Waits until node 1 suppresses further copies of a running stream. */
    private void awaitSuppression() {
        String metric = "fastdp_multicast_suppressed_packets_total";
        double before = cluster.agent(1).metric(metric);
        Await.until(
                "suppressed copies",
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> cluster.agent(1).metric(metric) > before + 100);
    }

    @Test
    void agentsRestartAndAreKilled() {
        try (GroupStream stream = GroupStream.start(source, subscriber, GROUP, cluster::logs)) {
            for (Agent.End end : List.of(Agent.End.TERM, Agent.End.KILL)) {
                for (int number = 1; number <= 2; number++) {
                    end.of(cluster.agent(number));
                    stream.awaitDatagrams(100, cluster::logs);
                    cluster.relaunch(number).awaitEstablished("fastdp", 2);
                    awaitSuppression();
                    stream.awaitDatagrams(300, cluster::logs);
                }
            }

            stream.endWithoutLossBySnooping(cluster::logs);
        }
    }

    @Test
    void pathChangesToSleeveAndBack() {
        try (GroupStream stream = GroupStream.start(source, subscriber, GROUP, cluster::logs)) {
            for (String change : List.of("-I", "-D")) {
                cluster.node(2)
                        .run(
                                "iptables",
                                "-t",
                                "raw",
                                change,
                                "PREROUTING",
                                "-p",
                                "udp",
                                "--dport",
                                "6784",
                                "-j",
                                "DROP")
                        .orFail();
                Await.until(
                        "the change of the overlay",
                        Lab.COMMAND_LIMIT.multipliedBy(2),
                        cluster::logs,
                        () -> cluster.agent(1).connections().contains("sleeve ") == change.equals("-I"));
                stream.awaitDatagrams(300, cluster::logs);
            }

            stream.endWithoutLossBySnooping(cluster::logs);
        }
    }

    @Test
    void othersJoinAndLeave() {
        TestPod neighbour = cluster.node(2).pod("neighbour", "10.32.2.2/12");
        try (GroupStream stream = GroupStream.start(source, subscriber, GROUP, cluster::logs)) {
            for (TestPod other : List.of(bystander, neighbour, bystander, neighbour)) {
                GroupMember member = GroupMember.join(other, GROUP);
                stream.awaitDatagrams(100, cluster::logs);
                member.close();
                stream.awaitDatagrams(400, cluster::logs);
            }
            awaitSuppression();

            stream.endWithoutLossBySnooping(cluster::logs);
        }
    }

    @Test
    void containerJoinsWhileAnAgentIsDead() {
        for (int number = 1; number <= 2; number++) {
            cluster.node(number).awaitSaved(cluster.node(3), bystander);
            cluster.agent(number).kill();

            assertThatAJoinTakesEffect();

            cluster.relaunch(number).awaitEstablished("fastdp", 2);
            awaitFiltering();
        }
    }

    @Test
    void containerJoinsWhileTheSendersAgentHangs() {
        cluster.agent(1).pause();

        assertThatAJoinTakesEffect();
    }

    @Test
    void containerJoinsWhileItsAgentHangs() {
        cluster.agent(2).pause();

        assertThatAJoinTakesEffect();
        assertThat(cluster.agent(1).connections().lines().filter(line -> line.contains("established")))
                .as("the connections, which have not timed out yet")
                .hasSize(2);
        // Node 1 floods at once if it was waiting for a confirmation, and notices the hang only later.
        Supplier<String> status =
                () -> cluster.node(1).fastdp("status", "multicast").output();
        Await.until(
                "the hang in the status",
                Lab.COMMAND_LIMIT,
                status,
                () -> status.get().contains("node02: the agent is not connected or does not respond"));
    }

    @Test
    void containerJoinsAfterItsAgentHasLostTheFlag() {
        Agent.End.TERM.of(cluster.agent(2));
        cluster.relaunchWith(2, VXLAN_DEVICES).awaitEstablished("fastdp", 2);

        try (GroupSender sender = GroupSender.open(source, OTHER_GROUP)) {
            sender.awaitCopies(cluster.node(1), 1, cluster::logs);
        }
        assertThatAJoinTakesEffect();
    }

    private void assertThatAJoinTakesEffect() {
        try (GroupSender sender = GroupSender.open(source, OTHER_GROUP);
                GroupMember member = GroupMember.join(subscriber, OTHER_GROUP)) {
            member.awaitDatagram(sender, cluster::logs);
            member.assertEachOnce(sender, sender.send(10));
        }
    }
}
