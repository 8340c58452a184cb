package io.fastdp.direct.kernel;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.direct.path.AddressPlan;
import io.fastdp.direct.path.Agreement;
import io.fastdp.direct.path.ContainerRanges;
import io.fastdp.direct.path.PathId;
import io.fastdp.direct.path.Probe;
import io.fastdp.direct.path.Segment;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.PacketCount;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameQueue;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.InternetChecksum;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests each way out of the tunnel against the running kernel, in a network namespace. Packet sockets play a container
 * and the segment. A veth pair delivers a frame before the sender's call returns, so nothing has to be awaited.
 */
class DirectKernelKernelTest {
    private static final ContainerRanges RANGES = new ContainerRanges(
            Cidr.parse("10.32.0.0/12"), Optional.of(new Ipv6Range(IpPrefix.parse("fd00::/96"), false, true)));

    private static final MacAddress CARD = MacAddress.parse("02:00:00:00:0c:01");
    private static final MacAddress PEER_CARD = MacAddress.parse("02:00:00:00:0c:02");
    private static final MacAddress STRANGER = MacAddress.parse("02:00:00:00:0c:03");
    private static final MacAddress LOCAL_MAC = MacAddress.parse("02:00:00:00:0a:01");
    private static final MacAddress REMOTE_MAC = MacAddress.parse("02:00:00:00:0a:02");
    private static final Inet4Address LOCAL = Cidr.parseAddress("10.32.0.7");
    private static final Inet4Address REMOTE = Cidr.parseAddress("10.40.0.7");
    private static final Inet4Address UNKNOWN = Cidr.parseAddress("10.44.0.7");
    private static final Inet4Address OWN_PROBES = Cidr.parseAddress("10.32.0.1");
    private static final Inet4Address PEER_PROBES = Cidr.parseAddress("10.40.0.1");
    private static final PathId IPV4_PATH = new PathId(PeerName.of(2), false);
    private static final int SIZE = 100;

    private TestNamespace host;
    private RouteNetlink route;
    private NftNetlink nft;
    private DirectKernel kernel;
    private FrameSocket pod;
    private FrameSocket wire;
    private Map<PathId, Agreement> agreed;

    private record Frame(MacAddress to, MacAddress from, Probe packet) {
        Frame readdressed(MacAddress newTo, MacAddress newFrom) {
            return new Frame(newTo, newFrom, packet);
        }
    }

    @BeforeEach
    void openHost() throws IOException {
        host = TestNamespace.create();
        nft = host.nftables();
        route = RouteNetlink.open(host.kernel());
        sh("""
                ip link add weave up type bridge
                ip link add vethwepl1 up master weave type veth peer name pod
                ip link add vethwe-bridge up master weave type veth peer name vethwe-datapath
                ip link add eth0 up address %s type veth peer name wire
                for end in pod vethwe-datapath wire; do ip link set $end up; done
                until [ "$(bridge link | grep -c forwarding)" = 2 ]; do sleep 0.05; done
                """.formatted(CARD));
        pod = socket("pod");
        wire = socket("wire");
    }

    private FrameSocket socket(String name) throws IOException {
        return host.call(
                () -> FrameSocket.open(route.links().get(name).orElseThrow().index(), name, 1 << 20));
    }

    @AfterEach
    void closeHost() {
        if (kernel != null) {
            kernel.close();
        }
        if (wire != null) {
            pod.close();
            wire.close();
            route.close();
            nft.close();
            host.close();
        }
    }

    private String sh(String line) throws IOException {
        return host.run("sh", "-ec", line);
    }

    private void open(ExitHook hook) throws IOException {
        kernel = host.call(() -> DirectKernel.install(route, nft, "weave", RANGES, OWN_PROBES, () -> hook));
        sh("until bridge link show dev vethwe-direct | grep -q forwarding; do sleep 0.05; done");
    }

    /** Installs a working path of each IP version between the two containers. */
    private void install(ExitHook hook) throws IOException {
        open(hook);
        Segment card = Segment.of(route.links().get("eth0").orElseThrow());
        agreed = new HashMap<>();
        Map<PathId, ImmutableMap<InetAddress, MacAddress>> receivers = new HashMap<>();
        for (boolean ipv6 : List.of(false, true)) {
            PathId path = new PathId(IPV4_PATH.peer(), ipv6);
            agreed.put(path, new Agreement(card, PEER_CARD, RANGES.address(PEER_PROBES, ipv6)));
            receivers.put(path, ImmutableMap.of(RANGES.address(REMOTE, ipv6), REMOTE_MAC));
        }
        var local = addresses(LOCAL, LOCAL_MAC);
        kernel.update(
                Set.of(card),
                agreed,
                new AddressPlan(local, Map.of(PEER_CARD, addresses(REMOTE, REMOTE_MAC)), local, receivers));
    }

    private static ImmutableMap<InetAddress, MacAddress> addresses(Inet4Address address, MacAddress mac) {
        return ImmutableMap.of(address, mac, RANGES.address(address, true), mac);
    }

    private static Probe packet(Inet4Address from, Inet4Address to, boolean ipv6) {
        return new Probe(
                RANGES.address(from, ipv6),
                RANGES.address(to, ipv6),
                false,
                1,
                2,
                new Probe.Digests(3, 4),
                Probe.Kind.ORDINARY);
    }

    private static Frame outgoing(boolean ipv6) {
        return new Frame(REMOTE_MAC, LOCAL_MAC, packet(LOCAL, REMOTE, ipv6));
    }

    private static Frame incoming(boolean ipv6) {
        return new Frame(CARD, PEER_CARD, packet(REMOTE, LOCAL, ipv6));
    }

    /** Sends a frame, and returns those that have arrived at the other socket. */
    private static List<Frame> pass(FrameSocket from, Frame frame, FrameSocket to) throws IOException {
        var _ = received(to);
        NativeMemory memory = NativeMemory.ofNetworkOrder(2 * SIZE);
        ByteBuffer out = memory.bytes().duplicate();
        frame.to.writeTo(out);
        frame.from.writeTo(out);
        out.putShort((short) IpVersion.of(frame.packet.isIpv6()).etherType()).put(frame.packet.encode(SIZE, 1));
        FrameQueue queue = new FrameQueue(1);
        queue.add(memory, 0, out.position());
        assertThat(from.send(queue)).isOne();
        return received(to);
    }

    private static List<Frame> received(FrameSocket socket) throws IOException {
        List<Frame> frames = new ArrayList<>();
        FrameBatch batch = new FrameBatch(1);
        while (socket.receive(batch)) {
            ByteBuffer in = batch.memory().bytes().slice(batch.offset(0), batch.length(0));
            MacAddress to = MacAddress.read(in);
            MacAddress from = MacAddress.read(in);
            Probe.decode(in.position(ETHERNET_HEADER)).ifPresent(packet -> frames.add(new Frame(to, from, packet)));
        }
        return frames;
    }

    /** Renews both leases, as the agents of the two nodes would. */
    private void renewLeases() throws IOException {
        kernel.renewLease();
        Frame probe = new Frame(CARD, PEER_CARD, packet(PEER_PROBES, OWN_PROBES, false));
        assertThat(pass(wire, probe, pod)).isEmpty();
        // The probe may be queued behind several batches of the IPv6 announcements that new links send.
        List<Optional<Probe>> batch;
        do {
            batch = kernel.port().receive(Duration.ofSeconds(10));
        } while (!batch.isEmpty() && batch.stream().allMatch(Optional::isEmpty));
        assertThat(batch).contains(Optional.of(probe.packet));
    }

    private void assertCarriesBothDirections() throws IOException {
        renewLeases();
        for (boolean ipv6 : List.of(false, true)) {
            assertThat(pass(pod, outgoing(ipv6), wire))
                    .containsExactly(outgoing(ipv6).readdressed(PEER_CARD, CARD));
            assertThat(pass(wire, incoming(ipv6), pod))
                    .containsExactly(incoming(ipv6).readdressed(LOCAL_MAC, REMOTE_MAC));
        }
    }

    @ParameterizedTest
    @EnumSource
    void framesCrossTheSegmentWithTheCardsAddressesAndAreCounted(ExitHook hook) throws IOException {
        install(hook);

        assertCarriesBothDirections();

        assertThat(kernel.traffic().sentOn(IPV4_PATH)).isEqualTo(new PacketCount(1, SIZE));
        assertThat(kernel.traffic().received()).isEqualTo(new PacketCount(2, 2 * SIZE));
        assertThat(kernel.traffic().refused()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void probeLeavesThroughItsCard(ExitHook hook) throws IOException {
        install(hook);
        Probe probe = packet(OWN_PROBES, PEER_PROBES, false);

        kernel.send(probe, agreed.get(IPV4_PATH), 1);

        assertThat(received(wire)).containsExactly(new Frame(PEER_CARD, CARD, probe));
    }

    @ParameterizedTest
    @EnumSource
    void onlyKnownContainersOfARunningAgentSendDirectly(ExitHook hook) throws IOException {
        install(hook);
        assertThat(pass(pod, outgoing(false), wire)).as("without a lease").isEmpty();

        renewLeases();
        assertThat(pass(pod, new Frame(REMOTE_MAC, LOCAL_MAC, packet(UNKNOWN, REMOTE, false)), wire))
                .isEmpty();
        assertThat(pass(pod, new Frame(REMOTE_MAC, LOCAL_MAC, packet(LOCAL, UNKNOWN, false)), wire))
                .isEmpty();
        assertThat(pass(pod, outgoing(false).readdressed(STRANGER, LOCAL_MAC), wire))
                .isEmpty();
        assertThat(pass(pod, outgoing(false), wire)).hasSize(1);

        DirectKernel.stopSending(host.kernel());
        assertThat(pass(pod, outgoing(false), wire)).isEmpty();
        assertThat(pass(wire, incoming(false), pod)).hasSize(1);
    }

    @Test
    void strangersAndUnannouncedSourcesAreRefused() throws IOException {
        install(ExitHook.EGRESS);
        assertThat(pass(wire, incoming(false), pod))
                .as("before the peer's first probe")
                .isEmpty();
        assertThat(kernel.traffic().refused())
                .as("without a lease, the host gets such packets")
                .isZero();
        renewLeases();

        assertThat(pass(wire, incoming(false).readdressed(CARD, STRANGER), pod)).isEmpty();
        assertThat(pass(wire, new Frame(CARD, PEER_CARD, packet(UNKNOWN, LOCAL, false)), pod))
                .isEmpty();
        assertThat(pass(wire, new Frame(CARD, PEER_CARD, packet(LOCAL, LOCAL, true)), pod))
                .isEmpty();

        assertThat(kernel.traffic().refused()).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource
    void damageIsRepaired(ExitHook hook) throws IOException {
        install(hook);
        assertThat(kernel.repair()).isFalse();
        String sending = (hook == ExitHook.POSTROUTING ? "bridge" : "netdev") + " fastdp-direct";

        for (String damage : List.of(
                "flush ruleset",
                "flush table " + sending,
                "flush map " + sending + " receivers4",
                "flush map netdev fastdp-direct sources6")) {
            sh("nft " + damage);

            assertThat(kernel.repair()).as(damage).isTrue();
            assertCarriesBothDirections();
        }
    }

    @Test
    void auditRestoresATcFilter() throws IOException {
        install(ExitHook.POSTROUTING);
        sh("tc qdisc del dev vethwe-bridge clsact");

        kernel.audit();

        assertCarriesBothDirections();
    }

    @Test
    void addressThatGoesToAnotherContainerIsFollowed() throws IOException {
        install(ExitHook.EGRESS);
        renewLeases();

        kernel.update(
                Set.of(),
                agreed,
                new AddressPlan(
                        addresses(LOCAL, STRANGER),
                        Map.of(PEER_CARD, addresses(REMOTE, LOCAL_MAC)),
                        ImmutableMap.of(),
                        Map.of()));

        assertThat(pass(wire, incoming(false), pod))
                .containsExactly(incoming(false).readdressed(STRANGER, LOCAL_MAC));
    }

    @Test
    void nextAgentKeepsReceivingFromThePeersOfItsPredecessor() throws IOException {
        install(ExitHook.EGRESS);
        renewLeases();
        kernel.close();

        open(ExitHook.EGRESS);
        var adopted = kernel.adoptedSources();
        kernel.update(
                Set.of(), Map.of(), new AddressPlan(addresses(LOCAL, LOCAL_MAC), adopted, ImmutableMap.of(), Map.of()));

        assertThat(pass(wire, incoming(true), pod)).hasSize(1);
        assertThat(pass(pod, outgoing(false), wire)).isEmpty();
        assertThat(sh("nft list counters")).doesNotContain("to4-");
    }

    @ParameterizedTest
    @EnumSource
    void savedRulesetLoadsWithAndWithoutTheDevices(ExitHook hook) throws IOException {
        install(hook);

        sh("nft list ruleset | unshare --net nft -f -");
        sh("saved=$(nft list ruleset); nft flush ruleset; echo \"$saved\" | nft -f -");
        kernel.repair();

        assertCarriesBothDirections();
    }

    @ParameterizedTest
    @EnumSource
    void removalLeavesNothing(ExitHook hook) throws IOException {
        install(hook);
        assertThat(DirectKernel.isInstalled(host.kernel())).isTrue();

        DirectKernel.remove(host.kernel());

        assertThat(DirectKernel.isInstalled(host.kernel())).isFalse();
        assertThat(sh("nft list ruleset; tc filter show dev vethwe-bridge egress"))
                .isEmpty();
    }

    @Test
    void fillerMakesTheEthernetHeaderSumUpToZero() {
        Random random = new Random(1);
        for (int i = 0; i < 1000; i++) {
            MacAddress source = MacAddress.of(random.nextLong() >>> Short.SIZE);
            IpVersion version = IpVersion.of(i % 2 == 0);
            ByteBuffer header = ByteBuffer.allocate(ETHERNET_HEADER);
            ReceiveRules.filler(source, version).writeTo(header);
            source.writeTo(header);
            header.putShort((short) version.etherType());

            assertThat(InternetChecksum.of(0, header.array(), 0, header.capacity()))
                    .isZero();
        }
    }
}
