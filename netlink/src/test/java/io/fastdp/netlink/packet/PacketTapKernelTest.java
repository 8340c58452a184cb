package io.fastdp.netlink.packet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.HeaderLengths;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.PacketTap.Packet;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests packet capture against the running kernel. */
class PacketTapKernelTest {
    private static final int MARK = 0x6b1d_02f7;
    private static final int PORT = 7;

    /** An echo request is answered, TCP refused, and a datagram refused with an ICMP message that quotes it. */
    @ParameterizedTest
    @ValueSource(ints = {IpProtocols.ICMP, IpProtocols.TCP, IpProtocols.UDP})
    void tapSeesTheMarkedPacketAndItsAnswerAtBothEnds(int protocol) throws IOException {
        try (VethPair cable = VethPair.plugged();
                PacketTap left = tap(cable.left);
                PacketTap right = tap(cable.right)) {
            ProbePacket probe = new ProbePacket(
                    InetSocketName.toAddress(VethPair.LEFT),
                    InetSocketName.toAddress(VethPair.RIGHT),
                    protocol,
                    61_000,
                    PORT,
                    MARK);
            Instant before = Instant.now();

            cable.left.call(() -> {
                probe.send();
                return probe;
            });

            List<Packet> sent = await(left);
            List<Packet> arrived = await(right);
            assertThat(sent).extracting(Packet::outgoing).containsExactly(true, false);
            assertThat(arrived).extracting(Packet::outgoing).containsExactly(false, true);
            assertThat(arrived.get(0).link()).isEqualTo(VethPair.end(cable.right));
            assertThat(arrived.get(0).length()).isEqualTo(14 + probe.octets().length);
            // The kernel needs a moment to begin with times; until then a packet has that at which it is read.
            assertThat(Stream.concat(sent.stream(), arrived.stream()).map(Packet::time))
                    .allSatisfy(time -> assertThat(time).isBetween(before, Instant.now()));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {IpProtocols.ICMP, IpProtocols.TCP, IpProtocols.UDP})
    void markedPacketOfIpv6IsAnsweredToo(int protocol) throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace alone = NetworkNamespace.create();
                RouteNetlink route = RouteNetlink.open(alone.kernel());
                PacketTap tap = tap(alone, HeaderLengths.IPV6_HEADER)) {
            route.links().setUp(route.links().get("lo").orElseThrow().index());
            InetAddress own = InetAddress.getByAddress(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1});

            alone.call(() -> {
                new ProbePacket(own, own, protocol, 61_000, PORT, MARK).send();
                return own;
            });

            // The packet and its answer, each as it leaves and as it comes in.
            assertThat(await(tap, 4)).extracting(Packet::outgoing).containsExactly(true, false, true, false);
        }
    }

    @Test
    void packetWithoutARouteIsRefusedWithTheKernelsReason() throws IOException {
        try (VethPair cable = VethPair.plugged()) {
            ProbePacket probe = new ProbePacket(
                    InetSocketName.toAddress(VethPair.LEFT),
                    InetSocketName.toAddress(0x0b00_0001),
                    IpProtocols.UDP,
                    61_000,
                    PORT,
                    MARK);

            assertThatThrownBy(() -> cable.left.call(() -> {
                        probe.send();
                        return probe;
                    }))
                    .isInstanceOfSatisfying(
                            NetlinkException.class,
                            e -> assertThat(e.is(Errno.ENETUNREACH)).isTrue());
        }
    }

    /** What has the mark where a packet, its answer or a complaint about it has it. */
    private static PacketTap tap(NetworkNamespace namespace) throws IOException {
        return tap(namespace, HeaderLengths.IPV4_HEADER);
    }

    private static PacketTap tap(NetworkNamespace namespace, int header) throws IOException {
        SocketFilter.Writer filter = new SocketFilter.Writer().drop();
        int next = filter.here();
        for (int offset : new int[] {2 * header + 16, 2 * header + 12, header + 8, header + 4}) {
            next = filter.accept().requireIpWord(offset, MARK, next).here();
        }
        SocketFilter program =
                filter.accept().requireIpWord(header + 8, MARK + 1, next).done();
        return namespace.call(() -> PacketTap.open(program, 256, 1 << 16));
    }

    private static List<Packet> await(PacketTap tap) throws IOException {
        return await(tap, 2);
    }

    private static List<Packet> await(PacketTap tap, int count) throws IOException {
        List<Packet> all = new ArrayList<>();
        long start = System.nanoTime();
        try (PacketPoll poll = PacketPoll.open(tap)) {
            while (all.size() < count && System.nanoTime() - start < TimeUnit.SECONDS.toNanos(20)) {
                poll.await(1000);
                all.addAll(tap.receive());
            }
        }
        return all;
    }
}
