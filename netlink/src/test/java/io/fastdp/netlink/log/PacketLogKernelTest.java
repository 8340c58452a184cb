package io.fastdp.netlink.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Logs packets that the running kernel sends to itself. */
@Timeout(120)
class PacketLogKernelTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int GROUP = 86;
    private static final LinkIndex LOOPBACK = new LinkIndex(1);

    private TestNamespace host;
    private PacketLog log;

    @BeforeEach
    void open() throws IOException {
        host = TestNamespace.create();
        TableChanges table = new TableChanges(new TableName(NftFamily.INET, "own"));
        try (NftNetlink nft = host.nftables()) {
            log = PacketLog.open(host.kernel(), GROUP, 64);
            nft.commit(List.of(
                    table.addTable(),
                    table.addChain(NftChain.at(NftHook.OUTPUT, 0, false, "output")),
                    table.appendRule(
                            "output",
                            NftRule.builder()
                                    .mark(5, true)
                                    .log(GROUP, 28, "sent")
                                    .goOn()),
                    table.addChain(NftChain.at(NftHook.INPUT, 0, false, "input")),
                    table.appendRule(
                            "input", NftRule.builder().log(GROUP, 1000, "").goOn())));
        }
    }

    @AfterEach
    void close() {
        if (log != null) {
            log.close();
            host.close();
        }
    }

    private List<LoggedPacket> receive(int count) throws IOException {
        List<LoggedPacket> packets = new ArrayList<>();
        while (packets.size() < count) {
            packets.addAll(log.receive(LONG));
        }
        return packets;
    }

    @Test
    void packetsHaveTheirMetadata() throws IOException {
        host.send(TestNamespace.IPV4, 1000, 53);

        List<LoggedPacket> packets = receive(2);
        LoggedPacket sent = packets.get(0);
        LoggedPacket received = packets.get(1);

        assertThat(sent.prefix()).isEqualTo("sent");
        assertThat(sent.hook()).contains(NftHook.OUTPUT);
        assertThat(sent.etherType()).isEqualTo(0x800);
        assertThat(sent.incoming()).isEqualTo(LinkIndex.NONE);
        assertThat(sent.outgoing()).isEqualTo(LOOPBACK);
        assertThat(sent.outgoingPort()).isEqualTo(LinkIndex.NONE);
        assertThat(sent.mark()).isEqualTo(5);
        assertThat(sent.octets().remaining()).as("as the rule says").isEqualTo(28);
        assertThat(sent.octets().getShort(22)).as("port").isEqualTo((short) 53);
        assertThat(received.prefix()).isEmpty();
        assertThat(received.hook()).contains(NftHook.INPUT);
        assertThat(received.incoming()).isEqualTo(LOOPBACK);
        assertThat(received.octets().remaining()).as("the whole packet").isEqualTo(32);
        assertThat(log.lost()).isZero();
    }

    @Test
    void aGroupHasOneReader() throws IOException {
        assertThatThrownBy(() -> PacketLog.open(host.kernel(), GROUP, 64))
                .isInstanceOfSatisfying(
                        NetlinkException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EBUSY))
                .hasMessageContaining("group 86");

        log.close();
        log = PacketLog.open(host.kernel(), GROUP, 64);
    }

    @Test
    @Tag("slow")
    void aFloodIsReadInPartAndTheRestCounted() throws IOException {
        long sent = 20_000;
        try (DatagramChannel client = host.udp(TestNamespace.IPV4, 1000);
                DatagramChannel server = host.udp(TestNamespace.IPV4, 53)) {
            for (int i = 0; i < sent; i++) {
                client.send(ByteBuffer.allocate(500), server.getLocalAddress());
            }
        }

        long read = 0;
        for (int some = log.receive(LONG).size();
                some > 0;
                some = log.receive(Duration.ofMillis(200)).size()) {
            read += some;
        }
        host.send(TestNamespace.IPV4, 1001, 54); // its number reveals the lost packets
        while (read + log.lost() < 2 * (sent + 1)) {
            read += log.receive(LONG).size();
        }

        assertThat(read + log.lost()).isEqualTo(2 * (sent + 1));
        assertThat(log.lost()).isPositive();
        assertThat(read).isGreaterThan(100);
    }
}
