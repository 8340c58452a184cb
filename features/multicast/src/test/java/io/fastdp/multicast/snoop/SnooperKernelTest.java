package io.fastdp.multicast.snoop;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.snoop.TestBridge.Host;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.InternetChecksum;
import io.fastdp.netlink.packet.MembershipSocket;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The snooper with the IGMP and MLD of real kernels. Most tests wait for its timers, and so cover several cases. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SnooperKernelTest {
    private static final String ETHERNET_IPV4 = "01005e000001" + "020000000001" + "0800";
    private static final String ETHERNET_IPV6 = "333300000001" + "020000000001" + "86dd";
    private static final String IPV6_ADDRESSES = "fe800000000000000000000000000001ff020000000000000000000000000001";

    private final LinkedBlockingQueue<LocalMembers> changes = new LinkedBlockingQueue<>();
    private final Semaphore listenerRuns = new Semaphore(1);
    private LocalMembers members = LocalMembers.UNKNOWN;
    private TestBridge bridge;
    private Snooper snooper;

    @BeforeEach
    void createBridge() throws IOException {
        bridge = new TestBridge();
    }

    @AfterEach
    void stop() throws IOException {
        if (snooper != null) {
            snooper.close();
        }
        listenerRuns.release();
        if (bridge != null) {
            bridge.close();
        }
    }

    @Test
    void membershipsFromBeforeTheStartAreCompleteWhenLearningEndsAndNoQueryLeavesTheNode() throws Exception {
        Host current = bridge.container();
        Host old = bridge.container().forceVersions(2, 1);
        Host remote = bridge.remote();
        // Without repetitions, only a query can reveal the memberships.
        for (Host host : List.of(current, old)) {
            host.run(
                    "cd /proc/sys/net; echo 1 > ipv4/igmp_qrv; echo 1 > ipv4/conf/eth0/igmpv3_unsolicited_report_interval;"
                            + "echo 1 > ipv6/conf/eth0/mldv2_unsolicited_report_interval");
        }
        bridge.node.run("ip link set weave down; ip address add 10.32.0.100/24 dev weave");
        current.join("239.1.1.1");
        current.join("232.1.1.1", "10.32.0.9");
        current.join("ff15::1:1");
        old.join("239.1.1.2");
        old.join("ff15::1:2");
        bridge.node.run("ip link set weave up");
        bridge.node.join("239.1.1.3");
        String remoteQueries = "awk '/Icmp6InGroupMembQueries/ { print $2 }' /proc/net/snmp6";

        start();
        remote.join("239.1.1.4");
        await(this::isSettled);

        assertThat(members.members().keySet().toString())
                .isEqualTo("[232.1.1.1, 239.1.1.1, 239.1.1.2, 239.1.1.3, ff15::1:1, ff15::1:2]");
        assertThat(subscribers("239.1.1.2")).containsExactly(old.mac);
        assertThat(subscribers("239.1.1.3")).containsExactly(bridge.node.mac);
        assertThat(current.run("cat /proc/net/igmp")).containsPattern("eth0 .* V3");
        assertThat(current.run(remoteQueries)).isNotEqualTo("0");
        assertThat(remote.run(remoteQueries)).isEqualTo("0");
    }

    @Test
    void everyWayOfLeavingEndsAMembership() throws Exception {
        Host current = bridge.container();
        Host old = bridge.container().forceVersions(2, 1);
        Host removed = bridge.container();
        Host remote = bridge.remote().forceVersions(2, 1);
        bridge.node.run("ip address add 10.32.0.100/24 dev weave; echo 0 > /proc/sys/net/ipv6/conf/weave/disable_ipv6");
        start();
        List<Closeable> sockets = new ArrayList<>(List.of(
                current.join("239.1.1.1"),
                current.join("ff15::1:1"),
                current.join("232.1.1.1", "10.32.0.9"),
                current.join("ff35::1:5", "fd00::9"),
                old.join("239.1.1.2"),
                old.join("ff15::1:2"),
                bridge.node.join("239.1.1.3"),
                bridge.node.join("ff15::1:3")));
        removed.join("239.1.1.4");
        await(now -> isSettled(now) && now.members().size() == 9);
        // The old host is no longer the last one to have reported, so it sends no leave.
        remote.join("239.1.1.2");
        remote.join("ff15::1:2");
        old.run("timeout 30 sh -c \"until grep -q 020101EF.*0$ /proc/net/igmp; do sleep 0.01; done\"");

        for (Closeable socket : sockets) {
            socket.close();
        }
        removed.run("ip link delete eth0");

        await(now -> isSettled(now) && now.members().isEmpty());
    }

    @Test
    void aHostBehindASnoopingBridgeAnswersAndThatBridgeSeesNoQuerier() throws Exception {
        Host pod = bridge.container();
        pod.run("ip link add inner type bridge mcast_snooping 1; ip link set eth0 master inner; ip link set inner up;"
                + "ip link add tap master inner up type veth peer name guest address 02:00:00:00:01:01;"
                + "ip link set guest up; echo 1 > /proc/sys/net/ipv4/igmp_qrv;"
                + "ip address add 239.1.1.1 dev guest autojoin");

        start();
        await(this::isSettled);

        assertThat(subscribers("239.1.1.1")).containsExactly(MacAddress.parse("02:00:00:00:01:01"));
        assertThat(pod.run("bridge -d mdb show")).doesNotContain("router");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGuestThatArrivesWithItsGroupIsAsked(boolean hasKnownAddress) throws Exception {
        Host pod = bridge.container();
        String guest = hasKnownAddress ? pod.mac.toString() : "02:00:00:00:01:01";
        pod.run("echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6; ip link set eth0 address 02:00:00:00:02:02;"
                + "ip link add inner up type bridge mcast_snooping 0; ip link set eth0 master inner;"
                + "ip link add tap up type veth peer name guest address " + guest + "; ip link set guest up;"
                + "ip address add 239.1.1.1 dev guest autojoin");
        bridge.node.run("bridge fdb replace " + pod.mac + " dev vethwepl0 master static");
        start();
        await(this::isSettled);
        assertThat(subscribers("239.1.1.1")).isEmpty();

        pod.run("ip link set tap master inner");
        // Only RARP reveals a guest whose address the bridge knows. Any frame reveals another.
        byte[] frame = HexFormat.of()
                .parseHex("ffffffffffff" + guest.replace(":", "") + (hasKnownAddress ? "8035" : "88b5")
                        + "00".repeat(46));
        LinkIndex link = new LinkIndex(Integer.parseInt(pod.run("ip -o link show guest | cut -d: -f1")));
        try (MembershipSocket socket = pod.namespace.call(() -> MembershipSocket.open(link, "guest", 4096))) {
            assertThat(socket.send(frame, link)).isTrue();
        }

        await(now -> !now.members().isEmpty());
        assertThat(subscribers("239.1.1.1")).containsExactly(MacAddress.parse(guest));
    }

    @Test
    void queriersRoutersAndForeignPortsNeedAllGroupsUntilTheyAreGone() throws Exception {
        Host remote = bridge.remote();
        start();
        await(this::isSettled);
        String igmpQuery = ETHERNET_IPV4 + "4500001c0000000001020000" + "0a200001e0000001" + "1164ee9b00000000";
        String pim = ETHERNET_IPV4 + "450000180000000001670000" + "0a200001e000000d" + "20000000";
        String mldQuery = ETHERNET_IPV6 + "6000000000183a01" + IPV6_ADDRESSES + "82" + "00".repeat(23);
        String pim6 = ETHERNET_IPV6 + "6000000000046701" + IPV6_ADDRESSES + "20000000";
        send(remote, pim);

        for (String frame : List.of(igmpQuery, pim, mldQuery, pim6)) {
            Host container = bridge.container();
            send(container, frame);
            awaitReason(frame.endsWith("20000000") ? FloodReason.ROUTER : FloodReason.QUERIER);
            container.run("ip link delete eth0");
            await(this::isSettled);
        }
        bridge.node.run("ip link add card master weave type veth peer name cable");
        awaitReason(FloodReason.JOINED_BRIDGE);
        bridge.node.run("ip link set card nomaster");
        await(this::isSettled);
    }

    @Test
    void reportsThatOverrunTheSocketAreAskedForAgain() throws Exception {
        Host container = bridge.container();
        snooper = bridge.node.namespace.call(
                () -> Snooper.start(NetlinkKernel.host(), TestBridge.NAME, 16_384, new OpenProblems(), this::onChange));
        await(this::isSettled);
        listenerRuns.acquire();
        container.join("239.1.1.1");
        while (!listenerRuns.hasQueuedThreads()) {
            Thread.sleep(5);
        }

        String leave = ETHERNET_IPV4 + "4500001c0000000001020000" + "0a200001e0000002" + "17000000ef090909";
        send(container, Collections.nCopies(200, leave).toArray(String[]::new));
        container.join("239.1.1.2");
        listenerRuns.release();

        awaitReason(FloodReason.LEARNING);
        await(this::isSettled);
        assertThat(subscribers("239.1.1.2")).containsExactly(container.mac);
    }

    @Test
    void snoopingResumesOnABridgeThatIsCreatedAgain() throws Exception {
        Host container = bridge.container();
        start();
        container.join("239.1.1.1");
        await(now -> !now.members().isEmpty());

        bridge.node.run("ip link delete weave");
        awaitReason(FloodReason.CANNOT_SNOOP);
        container.join("239.1.1.2");
        bridge.create();
        bridge.node.run("ip link set vethwepl0 master weave");

        await(now -> isSettled(now) && now.members().size() == 2);
    }

    private void start() throws IOException {
        snooper = bridge.node.namespace.call(
                () -> Snooper.start(NetlinkKernel.host(), TestBridge.NAME, new OpenProblems(), this::onChange));
    }

    private void onChange(LocalMembers change) {
        listenerRuns.acquireUninterruptibly();
        changes.add(change);
        listenerRuns.release();
    }

    private static void send(Host from, String... frames) throws IOException {
        LinkIndex link = new LinkIndex(Integer.parseInt(from.run("ip -o link show eth0 | cut -d: -f1")));
        try (MembershipSocket socket = from.namespace.call(() -> MembershipSocket.open(link, "eth0", 4096))) {
            for (String frame : frames) {
                byte[] octets = HexFormat.of().parseHex(frame);
                from.mac.writeTo(ByteBuffer.wrap(octets).position(MacAddress.BYTES));
                if (frame.startsWith(ETHERNET_IPV4)) {
                    // With br_netfilter, the bridge checks the IP header.
                    ByteBuffer.wrap(octets).putShort(24, InternetChecksum.of(0, octets, 14, 20));
                }
                assertThat(socket.send(octets, link)).isTrue();
            }
        }
    }

    private boolean isSettled(LocalMembers now) {
        return now.flood().isEmpty();
    }

    private Set<MacAddress> subscribers(String group) {
        return members.members().get(new Group(InetAddresses.forString(group)));
    }

    private void awaitReason(FloodReason reason) throws InterruptedException {
        await(now -> now.flood().equals(Optional.of(reason)));
    }

    private void await(Predicate<LocalMembers> condition) throws InterruptedException {
        while (!condition.test(members)) {
            LocalMembers next = changes.poll(30, TimeUnit.SECONDS);
            assertThat(next).as("a change of " + members).isNotNull();
            members = next;
        }
    }
}
