package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.InternetChecksum;
import io.fastdp.netlink.packet.MembershipSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How the agent of node 2 learns its containers' memberships, judged by the copies that leave the sender on node 1. The
 * agent of node 3 runs without snooping, so it always gets one copy.
 */
@AnyConfiguration
@Thorough
class MembershipIT {
    private static final String GROUP = "239.1.2.3";
    private static final String GROUP6 = "ff15::1:203";
    private static final String UNJOINED = "239.4.5.6";
    private static final int MAX_GROUPS = 1024;

    /** Linux's default limit of the groups of one socket. */
    private static final int GROUPS_PER_SOCKET = 20;

    /** A Linux bridge in the container sends IGMPv2 and MLDv1 queries. Its intervals are in hundredths of a second. */
    private static final String QUERIER = """
            ip link add querier type bridge mcast_querier 1 mcast_query_response_interval 10
            ip link set querier type bridge mcast_query_interval 100 mcast_startup_query_interval 100
            ip link set ethwe master querier
            ip link set querier up
            """;

    private static Cluster cluster;
    private static TestPod source;
    private static TestPod outsider;
    private static int pods;

    private TestPod subscriber;

    @BeforeAll
    static void startThreeNodes() {
        cluster = Cluster.start(3, "--multicast-snooping");
        Agent.End.TERM.of(cluster.agent(3));
        cluster.relaunchWith(3).awaitEstablished("fastdp", 2);
        source = cluster.node(1).pod("source", "10.32.1.1/12");
        source.addIpv6();
        outsider = cluster.node(3).pod("outsider", "10.32.3.1/12");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void attachSubscriber() {
        pods++;
        subscriber = cluster.node(2).pod("subscriber" + pods, "10.32.2." + pods + "/12");
        subscriber.addIpv6();
        MulticastTraffic.awaitReachable(List.of(source, subscriber, outsider));
        awaitSentToNode2(GROUP, false);
    }

    @AfterEach
    void detachSubscriber() {
        subscriber.run("ip", "link", "delete", subscriber.device());
    }

    @ParameterizedTest
    @CsvSource({
        "net.ipv4.conf.all.force_igmp_version=2, " + GROUP,
        "net.ipv4.conf.all.force_igmp_version=3, " + GROUP,
        "net.ipv6.conf.all.force_mld_version=1, " + GROUP6,
        "net.ipv6.conf.all.force_mld_version=2, " + GROUP6
    })
    void aGroupIsSentWhileItIsJoinedInAnyVersion(String version, String group) {
        subscriber.run("sysctl", "-qw", version).orFail();

        try (GroupSender sender = GroupSender.open(source, group);
                GroupMember member = GroupMember.join(subscriber, group)) {
            member.awaitDatagram(sender, cluster::logs);
            awaitSentToNode2(UNJOINED, false);
        }

        awaitSentToNode2(group, false);
    }

    @Test
    void reportsOfAnotherNodeDoNotSilenceASubscriber() throws Exception {
        subscriber
                .run("sysctl", "-qw", "net.ipv4.conf.all.force_igmp_version=2")
                .orFail();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        LinkIndex link = index(outsider);
        byte[] report = igmpV2Report();
        try (MembershipSocket socket = socket(outsider);
                GroupSender sender = GroupSender.open(source, GROUP);
                GroupMember member = GroupMember.join(subscriber, GROUP)) {
            member.awaitDatagram(sender, cluster::logs);
            Future<?> reports =
                    timer.scheduleAtFixedRate(() -> send(socket, report, link), 0, 5, TimeUnit.MILLISECONDS);
            Await.until(
                    "a suppressed report",
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> subscriber
                            .run("grep", "-q", "030201EF.*0$", "/proc/net/igmp")
                            .succeeded());

            // Longer than a silent subscriber would be kept.
            for (int i = 0; i < 40; i++) {
                member.assertEachOnce(sender, sender.send(1));
                Await.pause(Duration.ofMillis(200));
            }

            assertThat(reports).isNotDone();
        } finally {
            timer.shutdownNow();
        }

        awaitSentToNode2(GROUP, false);
    }

    @Test
    void membershipsOlderThanTheAgentAreFoundEvenBehindAFirewallAndQueriesStayOnTheNode() throws IOException {
        // The kernel then repeats its reports within milliseconds, so that the next agent hears none of them.
        subscriber
                .run(
                        "sysctl",
                        "-qw",
                        "net.ipv4.conf.ethwe.igmpv3_unsolicited_report_interval=10",
                        "net.ipv6.conf.ethwe.mldv2_unsolicited_report_interval=10")
                .orFail();
        subscriber.run("iptables", "-I", "INPUT", "-p", "igmp", "-j", "DROP").orFail();
        cluster.agent(2).kill();
        try (MembershipSocket near = socket(subscriber);
                MembershipSocket far = socket(outsider);
                GroupSender sender = GroupSender.open(source, GROUP);
                GroupSender sender6 = GroupSender.open(source, GROUP6);
                GroupMember member = GroupMember.join(subscriber, GROUP);
                GroupMember member6 = GroupMember.join(subscriber, GROUP6)) {
            cluster.relaunch(2).awaitEstablished("fastdp", 2);
            awaitNode2Flooded(Optional.empty());
            awaitSentToNode2(UNJOINED, false);

            member.assertEachOnce(sender, sender.send(5));
            member6.assertEachOnce(sender6, sender6.send(5));
            assertThat(queries(near)).containsExactlyInAnyOrder("IGMP", "MLD");
            assertThat(queries(far)).isEmpty();
        }
    }

    @Test
    void aNodeWithAQuerierIsSentAllGroupsAndTheOthersStillFilter() {
        TestPod querier = cluster.node(1).pod("querier", "10.32.1.2/12");
        querier.run("sh", "-ec", QUERIER).orFail();
        Await.until(
                "the fallback to IGMPv2",
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> subscriber
                        .run("grep", "-q", "ethwe.*V2", "/proc/net/igmp")
                        .succeeded());
        try (GroupSender sender = GroupSender.open(source, GROUP);
                GroupMember member = GroupMember.join(subscriber, GROUP)) {
            member.awaitDatagram(sender, cluster::logs);
            awaitSentToNode2(UNJOINED, false);
        } finally {
            querier.run("ip", "link", "delete", querier.device());
        }

        subscriber.run("sh", "-ec", QUERIER).orFail();

        awaitNode2Flooded(Optional.of("querier"));
        awaitSentToNode2(UNJOINED, true);
    }

    @Test
    void aNodeWithAJoinedBridgeIsSentAllGroups() {
        Node node = cluster.node(2);
        node.run("ip", "link", "add", "other", "up", "type", "bridge").orFail();

        node.fastdp("attach-bridge", "other").orFail();

        awaitNode2Flooded(Optional.of("joined_bridge"));
        awaitSentToNode2(UNJOINED, true);
        node.run("ip", "link", "delete", "vethweblother").orFail();
        awaitSentToNode2(UNJOINED, false);
    }

    @Test
    void aNodeWithTooManyGroupsIsSentAllGroupsUntilTheyFit() throws IOException {
        List<DatagramChannel> sockets = new ArrayList<>();
        try {
            inside(subscriber, () -> {
                NetworkInterface link = NetworkInterface.getByName(subscriber.device());
                for (int i = 0; i < MAX_GROUPS; i++) {
                    if (i % GROUPS_PER_SOCKET == 0) {
                        sockets.add(DatagramChannel.open(StandardProtocolFamily.INET));
                    }
                    sockets.get(sockets.size() - 1).join(InetAddresses.fromInteger(0xef100000 + i), link);
                }
                return link;
            });
            awaitSentToNode2("239.16.3.255", true);
            try (GroupSender sender = GroupSender.open(source, GROUP);
                    GroupMember member = GroupMember.join(subscriber, GROUP)) {
                awaitNode2Flooded(Optional.of("too_many_groups"));
                member.awaitDatagram(sender, cluster::logs);

                sockets.get(0).close();

                awaitSentToNode2(UNJOINED, false);
                member.assertEachOnce(sender, sender.send(5));
            }
        } finally {
            for (DatagramChannel socket : sockets) {
                socket.close();
            }
        }
    }

    private static void awaitSentToNode2(String group, boolean sent) {
        try (GroupSender sender = GroupSender.open(source, group)) {
            sender.awaitCopies(cluster.node(1), sent ? 2 : 1, cluster::logs);
        }
    }

    /** Waits until node 1 gives this reason for sending all groups to node 2, or none. */
    private static void awaitNode2Flooded(Optional<String> reason) {
        String entry = "(?s).*\"" + cluster.node(2).peerName() + "\"[^}]*\"Reason\": *\"" + reason.orElse("") + ".*";
        Await.until(
                "the reason " + reason,
                Lab.COMMAND_LIMIT,
                () -> status() + cluster.logs(),
                () -> status().matches(entry) == reason.isPresent());
    }

    private static String status() {
        return cluster.agent(1).http("/status/multicast?json=true").orFail().output();
    }

    /** The protocols of the queries that a socket has received. Both kinds begin behind a router alert. */
    private static Set<String> queries(MembershipSocket socket) throws IOException {
        Set<String> protocols = new HashSet<>();
        for (Optional<MembershipSocket.Frame> next = socket.receive(); next.isPresent(); next = socket.receive()) {
            byte[] frame = next.get().octets();
            boolean ipv4 = frame[12] == 0x08;
            if (ipv4 ? frame[38] == 0x11 : frame[62] == (byte) 130) {
                protocols.add(ipv4 ? "IGMP" : "MLD");
            }
        }
        return protocols;
    }

    /** The outsider's report for {@link #GROUP}. */
    private static byte[] igmpV2Report() {
        byte[] frame = HexFormat.of()
                .parseHex("01005e010203" + outsider.mac().replace(":", "") + "0800" + "46c000200000400001020000"
                        + "0a200301ef01020394040000" + "16000000ef010203");
        ByteBuffer.wrap(frame)
                .putShort(24, InternetChecksum.of(0, frame, 14, 24))
                .putShort(40, InternetChecksum.of(0, frame, 38, 8));
        return frame;
    }

    private static void send(MembershipSocket socket, byte[] frame, LinkIndex link) {
        try {
            socket.send(frame, link);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static MembershipSocket socket(TestPod pod) throws IOException {
        LinkIndex link = index(pod);
        return inside(pod, () -> MembershipSocket.open(link, pod.device(), 1 << 20));
    }

    private static LinkIndex index(TestPod pod) throws IOException {
        return new LinkIndex(
                inside(pod, () -> NetworkInterface.getByName(pod.device()).getIndex()));
    }

    private static <T> T inside(TestPod pod, Callable<T> work) throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(pod.namespace())) {
            return namespace.call(work);
        }
    }
}
