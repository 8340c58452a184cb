package io.fastdp.controller.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.path.AllowedSenders;
import io.fastdp.controller.forwarding.plan.CleartextGuardPlan;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.NeighbourSocket;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.xfrm.Network;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Sends datagrams through the filter on the real kernel, over the loopback device of a new network namespace. */
class SenderFilterKernelTest {
    private static final int PORT = 6784;
    private static final LinkIndex LOOPBACK = new LinkIndex(1);
    private static final String NEIGHBOUR = "127.0.0.2";
    private static final String OTHER = "127.0.0.3";
    private static final String NEIGHBOUR6 = "fd00::2";
    private static final String OTHER6 = "fd00::3";

    /** Always allowed. Its datagram follows the others, so that a test need not wait for those that were dropped. */
    private static final String LAST = "127.0.0.9";

    private static final int UDP = 17;
    private static final int FRAGMENT = 44;
    private static final int DESTINATION_OPTIONS = 60;

    private interface Work {
        void run(NetlinkKernel kernel) throws IOException;
    }

    private interface Sending {
        void send() throws IOException;
    }

    @Test
    void onlyListedAddressesReachThePort() throws IOException {
        inside(kernel -> {
            try (SenderFilter filter = new SenderFilter(kernel)) {
                assertThat(filter.allowOnly(senders(PORT, NEIGHBOUR, NEIGHBOUR6)))
                        .isTrue();

                assertThat(passing(PORT)).containsExactly(NEIGHBOUR, NEIGHBOUR6);
                assertThat(passing(PORT + 1)).containsExactly(NEIGHBOUR, OTHER, NEIGHBOUR6, OTHER6);
                assertThat(filter.refusedPackets()).hasValue(2);
            }
        });
    }

    @Test
    void filterFollowsAddressesAndPorts() throws IOException {
        inside(kernel -> {
            try (SenderFilter filter = new SenderFilter(kernel)) {
                filter.allowOnly(senders(PORT, NEIGHBOUR, NEIGHBOUR6));

                filter.allowOnly(senders(PORT + 1, OTHER));

                assertThat(passing(PORT + 1)).containsExactly(OTHER);
                assertThat(passing(PORT)).hasSize(4);
            }
        });
    }

    @Test
    void tooManyNeighboursAreReportedAndLeaveTheFilterClosed() throws IOException {
        String[] many = IntStream.range(0, 5000)
                .mapToObj(i -> "127.1." + i / 256 + "." + i % 256)
                .toArray(String[]::new);
        inside(kernel -> {
            try (SenderFilter filter = new SenderFilter(kernel)) {
                assertThat(filter.allowOnly(senders(PORT, Arrays.copyOf(many, 4095))))
                        .isTrue();

                assertThat(filter.allowOnly(senders(PORT, many))).isFalse();

                assertThat(passing(PORT)).isEmpty();
            }
        });
    }

    @Test
    void tableOutlivesItsOwnerAndTheNextOneTakesItOver() throws IOException {
        inside(kernel -> {
            try (SenderFilter first = new SenderFilter(kernel)) {
                first.allowOnly(senders(PORT, NEIGHBOUR, NEIGHBOUR6));
            }
            assertThat(passing(PORT)).containsExactly(NEIGHBOUR, NEIGHBOUR6);

            try (SenderFilter next = new SenderFilter(kernel)) {
                assertThat(next.allowOnly(senders(PORT, NEIGHBOUR, OTHER6))).isTrue();

                assertThat(passing(PORT)).containsExactly(NEIGHBOUR, OTHER6);
            }
        });
    }

    @Test
    void otherProgramsCanRemoveTheTableOnlyWhenItHasNoOwner() throws IOException {
        inside(kernel -> {
            try (SenderFilter filter = new SenderFilter(kernel)) {
                filter.allowOnly(senders(PORT));

                assertThatThrownBy(() -> AgentTable.VXLAN.remove(kernel)).isInstanceOf(NetlinkException.class);
                assertThat(passing(PORT)).isEmpty();
            }

            assertThat(AgentTable.VXLAN.remove(kernel))
                    .containsExactly("table ip fastdp-vxlan", "table ip6 fastdp-vxlan");
            assertThat(AgentTable.VXLAN.remove(kernel)).isEmpty();
            assertThat(passing(PORT)).hasSize(4);
        });
    }

    @Test
    void fragmentsDoNotHideThePort() throws IOException {
        inside(kernel -> {
            Sending split = () -> {
                sendFragments(OTHER6, 1, 8); // The first fragment ends within the extension headers.
                sendFragments(OTHER6, 2, 24); // It ends after the UDP header.
                sendFragments(NEIGHBOUR6, 3, 24);
            };
            assertThat(received(PORT, split)).as("without a filter").contains(OTHER6, NEIGHBOUR6);

            try (SenderFilter filter = new SenderFilter(kernel)) {
                filter.allowOnly(senders(PORT, NEIGHBOUR6));

                assertThat(received(PORT, split)).containsExactly(NEIGHBOUR6);
            }
        });
    }

    /** The guard's output chain lets the datagrams pass, because they leave through the loopback device. */
    @Test
    void withoutIpsecTheCleartextGuardAdmitsOnlyTrustedSubnetsEvenAfterItIsClosed() throws IOException {
        ImmutableSet<Network> trusted = Stream.of(LAST, NEIGHBOUR, NEIGHBOUR6)
                .map(each -> Network.of(InetAddresses.forString(each)))
                .collect(ImmutableSet.toImmutableSet());
        var plan = new CleartextGuardPlan(ImmutableSet.of(PORT), trusted, true, ImmutableSortedMap.of());
        inside(kernel -> {
            try (CleartextGuard guard = new CleartextGuard(kernel, Set::of)) {
                guard.replaceIpsec();
                guard.want(Optional.of(plan), Set.of());
            }

            assertThat(passing(PORT)).containsExactly(NEIGHBOUR, NEIGHBOUR6);
            assertThat(passing(PORT + 1)).hasSize(4);
            assertThat(received(PORT, () -> sendFragments(OTHER6, 1, 8))).isEmpty();
        });
    }

    private static void inside(Work work) throws IOException {
        KernelAccess.requireRoot();
        try (Scanner version = new Scanner(System.getProperty("os.version")).useDelimiter("\\D+")) {
            Assumptions.assumeTrue(version.nextInt() * 100 + version.nextInt() >= 609, "needs Linux 6.9");
        }
        try (NetworkNamespace own = NetworkNamespace.create();
                RouteNetlink route = RouteNetlink.open(own.kernel())) {
            route.links().setUp(LOOPBACK);
            for (String address : List.of(NEIGHBOUR6, OTHER6)) {
                route.addresses().addUnique(new InterfaceAddress(LOOPBACK, IpPrefix.parse(address + "/128")));
            }
            own.call(() -> {
                work.run(own.kernel());
                return true;
            });
        }
    }

    private static AllowedSenders senders(int port, String... addresses) {
        return new AllowedSenders(
                ImmutableSet.of(port),
                Stream.concat(Stream.of(LAST), Stream.of(addresses))
                        .map(InetAddresses::forString)
                        .collect(ImmutableSet.toImmutableSet()));
    }

    /** Those of the four addresses whose datagrams reach a port. */
    private static List<String> passing(int port) throws IOException {
        return received(port, () -> {
            for (String from : List.of(NEIGHBOUR, OTHER, NEIGHBOUR6, OTHER6)) {
                send(from, port);
            }
        });
    }

    private static List<String> received(int port, Sending sending) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(port)) {
            socket.setSoTimeout(60_000);
            sending.send();
            send(LAST, port);
            List<String> sources = new ArrayList<>();
            DatagramPacket packet = new DatagramPacket(new byte[64], 64);
            while (!sources.contains(LAST)) {
                socket.receive(packet);
                sources.add(InetAddresses.toAddrString(
                        InetAddress.getByAddress(packet.getAddress().getAddress())));
            }
            return sources.subList(0, sources.size() - 1);
        }
    }

    private static void send(String from, int port) throws IOException {
        InetAddress address = InetAddresses.forString(from);
        try (DatagramSocket socket = new DatagramSocket(0, address)) {
            socket.send(new DatagramPacket(new byte[1], 1, address, port));
        }
    }

    /** Sends a datagram behind two Destination Options headers, in two fragments that are cut at an offset. */
    private static void sendFragments(String from, int id, int cut) throws IOException {
        byte[] address = InetAddresses.forString(from).getAddress();
        int length = 16;
        int sum = UDP + 2 * length + 2 * PORT;
        for (int i = 0; i < address.length; i += 2) {
            sum += 2 * Short.toUnsignedInt(ByteBuffer.wrap(address).getShort(i));
        }
        byte[] whole = ByteBuffer.allocate(16 + length)
                .put(0, new byte[] {DESTINATION_OPTIONS, 0, 1, 4})
                .put(8, new byte[] {UDP, 0, 1, 4})
                .putShort(16, (short) PORT)
                .putShort(18, (short) PORT)
                .putShort(20, (short) length)
                .putShort(22, (short) ~(sum % 0xffff))
                .array();
        try (NeighbourSocket socket = NeighbourSocket.ofDiscovery(LOOPBACK, "lo")) {
            socket.send(fragment(address, id, 1, Arrays.copyOf(whole, cut)), LOOPBACK);
            socket.send(fragment(address, id, cut, Arrays.copyOfRange(whole, cut, whole.length)), LOOPBACK);
        }
    }

    private static byte[] fragment(byte[] address, int id, int offsetAndMore, byte[] data) {
        return ByteBuffer.allocate(14 + 40 + 8 + data.length)
                .put(new byte[12])
                .putShort((short) 0x86dd)
                .putInt(6 << 28)
                .putShort((short) (8 + data.length))
                .put(new byte[] {FRAGMENT, 64})
                .put(address)
                .put(address)
                .put(new byte[] {DESTINATION_OPTIONS, 0})
                .putShort((short) offsetAndMore)
                .putInt(id)
                .put(data)
                .array();
    }
}
