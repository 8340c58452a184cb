package io.fastdp.multicast.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.plan.FilterPlanner;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends VXLAN packets through the filter on the real kernel, over the loopback device of a new network namespace. */
class VxlanFilterKernelTest {
    private static final NeighbourPath FIRST = Neighbours.path("127.0.0.2", 6784, 0x123);
    private static final NeighbourPath SECOND = Neighbours.path("::1", 7001, 0x124);
    /** Behind the same NAT address as the first. */
    private static final NeighbourPath THIRD = Neighbours.path("127.0.0.2", 6790, 0);

    private static final ForwardingState STATE = Neighbours.state(FIRST, SECOND, THIRD);
    private static final MacAddress A = MacAddress.parse("01:00:5e:01:01:01");
    private static final MacAddress B = MacAddress.parse("33:33:00:00:12:34");
    private static final HopFilter NOTHING = filter(List.of(), List.of());
    private static final TableChanges CHANGES = new TableChanges(FilterTable.NAME);
    private static final int IPV4 = 0x0800;
    private static final int FRAME_SIZE = 100;
    private static final Duration LONG_LEASE = Duration.ofHours(1);

    private interface Work {
        void run(NetlinkKernel kernel, VxlanFilter filter) throws IOException;
    }

    @Test
    void neighbourGetsOnlyItsGroupsAndAnUnfilteredOneGetsAll() throws IOException {
        inside((kernel, filter) -> {
            filter.apply(filter(List.of(A), List.of(B)), STATE);

            assertThat(sent(FIRST)).containsExactly(A);
            assertThat(sent(SECOND)).containsExactly(B);
            assertThat(sent(THIRD)).containsExactly(A, B);
            assertThat(filter.copies()).isEqualTo(new CopyCounts(4, 4 * FRAME_SIZE, 2, 2 * FRAME_SIZE));
        });
    }

    @Test
    void rulesDropExactlyTheFilterableAddresses() throws IOException {
        long[] edges = {
            0x01005e000000L, 0x01005e000100L, 0x01005e800000L, 0x333300000000L, 0x333300000100L, 0x3333ff000000L,
            0x333400000000L, 0x01005e010101L, 0x333380000001L, 0x030000000000L, 0x0a580a200101L, 0xfffffffffffeL
        };
        List<MacAddress> addresses = LongStream.of(edges)
                .flatMap(edge -> LongStream.concat(
                        LongStream.of(edge - 1, edge, edge + 1),
                        LongStream.range(0, 48).map(bit -> edge ^ (1L << bit))))
                .mapToObj(MacAddress::of)
                .toList();
        inside((kernel, filter) -> {
            filter.apply(NOTHING, STATE);

            for (MacAddress mac : addresses) {
                assertThat(passes(FIRST, mac, IPV4)).as("%s", mac).isEqualTo(!Group.isFilterable(mac));
            }
        });
    }

    @Test
    void onlyUntaggedIpFramesAreDropped() throws IOException {
        inside((kernel, filter) -> {
            filter.apply(NOTHING, STATE);

            for (int type : new int[] {IPV4, 0x86dd, 0x8100, 0x88a8, 0x0806, 0x88f7}) {
                assertThat(passes(FIRST, A, type)).as("%x", type).isEqualTo(type != IPV4 && type != 0x86dd);
            }
        });
    }

    @Test
    void packetIsSentUnlessAddressPortAndShortIdAllAgree() throws IOException {
        inside((kernel, filter) -> {
            filter.apply(NOTHING, STATE);

            assertThat(sent(Neighbours.path("127.0.0.3", 6784, 0x123))).hasSize(2);
            assertThat(sent(Neighbours.path("127.0.0.2", 6790, 0x123))).hasSize(2);
            assertThat(sent(Neighbours.path("127.0.0.2", 6784, 0x124))).hasSize(2);
        });
    }

    @Test
    void filterFollowsGroupsPathsAndIds() throws IOException {
        NeighbourPath moved = Neighbours.path("127.0.0.4", 6784, 0x200);
        inside((kernel, filter) -> {
            filter.apply(filter(List.of(A), List.of(B)), STATE);

            filter.apply(filter(List.of(B), List.of(A, B)), STATE);
            assertThat(sent(FIRST)).containsExactly(B);
            assertThat(sent(SECOND)).containsExactly(A, B);

            filter.apply(filter(List.of(B), List.of()), Neighbours.state(moved, SECOND));
            assertThat(sent(moved)).containsExactly(B);
            assertThat(sent(FIRST)).containsExactly(A, B);
            assertThat(sent(SECOND)).isEmpty();

            filter.apply(HopFilter.FLOOD, STATE);
            assertThat(sent(SECOND)).containsExactly(A, B);
        });
    }

    @Test
    void neighboursWithOneShortIdAreFlooded() throws IOException {
        NeighbourPath colliding = Neighbours.path("127.0.0.4", 6784, 0x123);
        inside((kernel, filter) -> {
            filter.apply(filter(List.of(A), List.of(B)), Neighbours.state(FIRST, colliding));

            assertThat(sent(FIRST)).containsExactly(A, B);
            assertThat(sent(colliding)).containsExactly(A, B);
        });
    }

    @Test
    void theLargestFilterFitsIntoOneTransaction() throws IOException {
        inside((kernel, filter) -> {
            filter.apply(filter(groups(FilterPlanner.MAX_ENTRIES - 1), List.of(B)), STATE);

            assertThat(sent(FIRST)).isEmpty();
            assertThat(sent(SECOND)).containsExactly(B);
        });
    }

    @Test
    void nothingIsCommittedAtRest() throws IOException {
        inside((kernel, filter) -> {
            filter.apply(filter(List.of(A), List.of()), STATE);
            try (NftNetlink nft = NftNetlink.open(kernel)) {
                int generation = nft.generation();

                assertThat(filter.renew()).isTrue();
                filter.apply(filter(List.of(A), List.of()), STATE);

                assertThat(nft.generation()).isEqualTo(generation);
            }
        });
    }

    @Test
    @Tag("slow")
    void renewalsExtendTheLease() throws IOException {
        Duration lease = Duration.ofSeconds(2);
        inside(lease, true, (kernel, filter) -> {
            filter.apply(NOTHING, STATE);

            long end = System.nanoTime() + lease.toNanos() * 5 / 4;
            while (System.nanoTime() < end) {
                assertThat(filter.renew()).isTrue();
                LockSupport.parkNanos(20_000_000);
            }

            assertThat(sent(FIRST)).isEmpty();
        });
    }

    @Test
    void expiredFilterReturnsOnlyWithTheNextApply() throws IOException {
        inside(Duration.ofSeconds(1), true, (kernel, filter) -> {
            filter.apply(NOTHING, STATE);
            long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            while (!passes(FIRST, A, IPV4)) {
                assertThat(System.nanoTime()).as("the time").isLessThan(deadline);
                LockSupport.parkNanos(20_000_000);
            }
            CopyCounts before = filter.copies();

            assertThat(filter.renew()).isFalse();
            assertThat(sent(FIRST)).containsExactly(A, B);

            filter.apply(NOTHING, STATE);
            assertThat(passes(FIRST, A, IPV4)).isFalse();
            assertThat(filter.copies()).isEqualTo(before.plus(new CopyCounts(2, 2 * FRAME_SIZE, 1, FRAME_SIZE)));
        });
    }

    @Test
    void otherProgramsCannotChangeTheTable() throws IOException {
        inside((kernel, filter) -> {
            filter.apply(NOTHING, STATE);

            assertThatThrownBy(() -> commit(kernel, CHANGES.flushSet(FilterTable.WANTED.name())))
                    .hasMessageContaining("not permitted");
            assertThat(AgentTable.MULTICAST.remove(kernel)).isEmpty();
            assertThat(sent(FIRST)).isEmpty();
        });
    }

    @Test
    void tableWithoutAnOwnerIsRepairedAndKeepsItsCounts() throws IOException {
        HopFilter onlyA = filter(List.of(A), List.of());
        inside(LONG_LEASE, false, (kernel, filter) -> {
            filter.apply(onlyA, STATE);
            for (NftChange damage : List.of(CHANGES.deleteTable(), CHANGES.flushSet(FilterTable.WANTED.name()))) {
                commit(kernel, damage);

                assertThat(filter.renew()).isFalse();
                filter.apply(onlyA, STATE);
                assertThat(sent(FIRST)).containsExactly(A);
                assertThat(filter.copies().sentPackets()).isPositive();
            }

            commit(kernel, CHANGES.deleteTable());
            filter.apply(filter(List.of(B), List.of()), STATE);

            assertThat(sent(FIRST)).containsExactly(B);
            assertThat(filter.copies()).isEqualTo(new CopyCounts(3, 3 * FRAME_SIZE, 3, 3 * FRAME_SIZE));
        });
    }

    @Test
    void tableWithoutAnOwnerIsReplacedOrRemovedBySuccessors() throws IOException {
        inside(LONG_LEASE, false, (kernel, killed) -> {
            killed.apply(NOTHING, STATE);
            assertThat(AgentTable.MULTICAST.remove(kernel)).containsExactly("table inet fastdp-multicast");
            assertThat(killed.renew()).isFalse();
            killed.apply(NOTHING, STATE);
            assertThat(sent(FIRST)).isEmpty();

            try (VxlanFilter next = VxlanFilter.open(kernel, LONG_LEASE, true)) {
                next.apply(filter(List.of(A), List.of()), STATE);

                assertThat(next.copies()).isEqualTo(CopyCounts.ZERO);
                assertThat(sent(FIRST)).containsExactly(A);
            }
            assertThat(sent(FIRST)).containsExactly(A, B);
        });
    }

    private static void inside(Work work) throws IOException {
        inside(LONG_LEASE, true, work);
    }

    private static void inside(Duration lease, boolean owned, Work work) throws IOException {
        KernelAccess.requireRoot();
        try (NetworkNamespace own = NetworkNamespace.create();
                RouteNetlink route = RouteNetlink.open(own.kernel())) {
            route.links().setUp(new LinkIndex(1));
            own.call(() -> {
                try (VxlanFilter filter = VxlanFilter.open(own.kernel(), lease, owned)) {
                    work.run(own.kernel(), filter);
                }
                return true;
            });
        }
    }

    private static void commit(NetlinkKernel kernel, NftChange change) throws IOException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            nft.commit(List.of(change));
        }
    }

    /** Filters the first two neighbours. */
    private static HopFilter filter(List<MacAddress> first, List<MacAddress> second) {
        ImmutableMap<PeerName, ImmutableSet<MacAddress>> wanted = ImmutableMap.of(
                Neighbours.name(0), ImmutableSet.copyOf(first), Neighbours.name(1), ImmutableSet.copyOf(second));
        return new HopFilter(wanted);
    }

    private static List<MacAddress> groups(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> MacAddress.of(0x01005e100000L + i))
                .toList();
    }

    /** Those of the two groups whose packets leave. */
    private static List<MacAddress> sent(NeighbourPath to) throws IOException {
        List<MacAddress> sent = new ArrayList<>();
        for (MacAddress group : List.of(A, B)) {
            if (passes(to, group, IPV4)) {
                sent.add(group);
            }
        }
        return sent;
    }

    /** The kernel tells the sender of a packet that the output hook has dropped it. */
    private static boolean passes(NeighbourPath to, MacAddress destination, int etherType) throws IOException {
        ByteBuffer packet = ByteBuffer.allocate(8 + FRAME_SIZE).putInt(0x08000000);
        packet.putInt((to.shortId().value() << 12 | (ShortId.COUNT - 1)) << 8);
        destination.writeTo(packet);
        packet.putShort(8 + 12, (short) etherType);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(new DatagramPacket(packet.array(), packet.capacity(), to.address(), to.udpPort()));
            return true;
        } catch (SocketException e) {
            assertThat(e).hasMessageContaining("not permitted");
            return false;
        }
    }
}
