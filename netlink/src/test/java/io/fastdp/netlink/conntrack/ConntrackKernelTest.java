package io.fastdp.netlink.conntrack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the connection tracking of the running kernel, in a network namespace for each test. */
class ConntrackKernelTest {
    private static final int UDP = 17;
    private static final int ICMP = 1;
    private static final int ICMPV6 = 58;

    private TestNamespace host;
    private ConntrackNetlink conntrack;

    /** Adds a rule on the state of connections, which makes the kernel track them. */
    @BeforeEach
    void track() throws IOException {
        host = TestNamespace.create();
        TableChanges table = new TableChanges(new TableName(NftFamily.INET, "own"));
        try (NftNetlink nft = host.nftables()) {
            nft.commit(List.of(
                    table.addTable(),
                    table.addChain(NftChain.at(NftHook.OUTPUT, 0, false, "output")),
                    table.appendRule(
                            "output",
                            NftRule.builder()
                                    .hasAnyBit(PacketField.CONNECTION_STATE, FieldValue.u32(1))
                                    .drop())));
        }
        conntrack = ConntrackNetlink.open(host.kernel());
    }

    @AfterEach
    void close() {
        if (conntrack != null) {
            conntrack.close();
            host.close();
        }
    }

    private List<TrackedConnection> connections(ConnectionFilter filter) throws IOException {
        List<TrackedConnection> found = new ArrayList<>();
        conntrack.forEach(filter, found::add);
        return found;
    }

    @Test
    void connectionsAreFoundByTheirProperties() throws IOException {
        host.send(TestNamespace.IPV4, 1000, 53);
        host.send(TestNamespace.IPV4, 1001, 54);
        host.send(TestNamespace.IPV6, 1000, 53);
        host.send(TestNamespace.address("127.0.0.2"), 1000, 53);
        ConnectionFilter local = ConnectionFilter.ALL.withOriginal(TuplePattern.ANY.from(TestNamespace.IPV4));

        assertThat(connections(ConnectionFilter.ALL)).hasSize(4);
        assertThat(connections(local)).hasSize(2).allSatisfy(found -> {
            assertThat(found.original().source()).isEqualTo(TestNamespace.IPV4);
            assertThat(found.has(TrackedConnection.SEEN_REPLY)).isFalse();
        });
        assertThat(connections(local.withReply(TuplePattern.ANY.protocol(UDP).fromPort(54))))
                .extracting(TrackedConnection::original)
                .containsExactly(new ConnectionTuple(TestNamespace.IPV4, TestNamespace.IPV4, UDP, 1001, 54));
        assertThat(connections(ConnectionFilter.ALL.withReply(
                        TuplePattern.ANY.from(TestNamespace.IPV6).to(TestNamespace.IPV6))))
                .hasSize(1);
        assertThat(connections(local.withStatus(TrackedConnection.SEEN_REPLY, TrackedConnection.SEEN_REPLY)))
                .isEmpty();
    }

    @Test
    void connectionIsLookedUpByTheTupleOfEitherDirection() throws IOException {
        host.send(TestNamespace.IPV6, 1000, 53);
        TrackedConnection sent = connections(ConnectionFilter.ALL).get(0);

        assertThat(conntrack.find(sent.original())).contains(sent);
        assertThat(conntrack.find(sent.reply())).contains(sent);
        assertThat(conntrack.find(new ConnectionTuple(TestNamespace.IPV6, TestNamespace.IPV6, UDP, 1000, 54)))
                .isEmpty();
    }

    @Test
    void aDeletedConnectionIsGoneAndTheOthersStay() throws IOException {
        host.send(TestNamespace.IPV4, 1000, 53);
        host.send(TestNamespace.IPV6, 1000, 53);
        TrackedConnection ipv4 = connections(
                        ConnectionFilter.ALL.withOriginal(TuplePattern.ANY.from(TestNamespace.IPV4)))
                .get(0);

        assertThat(conntrack.delete(ipv4)).isTrue();
        assertThat(conntrack.delete(ipv4)).isFalse();
        assertThat(connections(ConnectionFilter.ALL))
                .extracting(found -> found.original().source())
                .containsExactly(TestNamespace.IPV6);
    }

    @Test
    void tcpConnectionsAreListedWithTheirStates() throws IOException {
        host.send(TestNamespace.IPV4, 1000, 53);
        try (ServerSocket server = host.call(() -> new ServerSocket(53));
                Socket wanted = host.call(() -> new Socket(TestNamespace.IPV4, server.getLocalPort()));
                Socket other = host.call(() -> new Socket(TestNamespace.IPV4, server.getLocalPort()))) {
            List<TcpEntry> found = new ArrayList<>();
            List<TcpEntry> all = new ArrayList<>();

            conntrack.forEachTcp(
                    ConnectionFilter.ALL.withOriginal(TuplePattern.ANY.fromPort(wanted.getLocalPort())), found::add);
            conntrack.forEachTcp(0, all::add);

            assertThat(found).extracting(TcpEntry::state).containsExactly(TcpEntry.State.ESTABLISHED);
            assertThat(all)
                    .extracting(entry -> entry.connection().original().sourcePort())
                    .containsExactlyInAnyOrder(wanted.getLocalPort(), other.getLocalPort());
        }
    }

    @Test
    void pingsAreConnectionsToo() throws IOException {
        host.run("ping", "-c", "1", "127.0.0.1");
        host.run("ping", "-c", "1", "::1");

        List<TrackedConnection> pings = connections(ConnectionFilter.ALL);
        assertThat(pings)
                .extracting(TrackedConnection::original)
                .extracting(ConnectionTuple::protocol, ConnectionTuple::destinationPort)
                .containsExactlyInAnyOrder(tuple(ICMP, 8 << 8), tuple(ICMPV6, 128 << 8));
        for (TrackedConnection ping : pings) {
            assertThat(conntrack.delete(ping)).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void thousandsOfConnectionsAreListed() throws IOException {
        try (DatagramChannel socket = host.udp(TestNamespace.IPV4, 1000)) {
            for (int port = 10_000; port < 30_000; port++) {
                socket.send(ByteBuffer.allocate(4), new InetSocketAddress("127.0.0.2", port));
            }
        }

        assertThat(connections(ConnectionFilter.ALL.withOriginal(
                        TuplePattern.ANY.protocol(UDP).fromPort(1000))))
                .hasSize(20_000);
    }

    @Test
    void connectionsCannotBeDeletedWhileTheyAreListed() throws IOException {
        host.send(TestNamespace.IPV4, 1000, 53);

        assertThatThrownBy(() -> conntrack.forEach(ConnectionFilter.ALL, found -> deleted(found)))
                .isInstanceOf(IllegalStateException.class);

        assertThat(connections(ConnectionFilter.ALL)).hasSize(1);
    }

    private boolean deleted(TrackedConnection connection) {
        try {
            return conntrack.delete(connection);
        } catch (NetlinkException e) {
            throw new AssertionError(e);
        }
    }
}
