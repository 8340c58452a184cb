package io.fastdp.netlink.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Delays packets that the running kernel sends to itself. */
@Timeout(120)
class PacketQueueKernelTest {
    private static final int QUEUE = 87;
    private static final int PORT = 5000;
    private static final int WAITED = 8;

    private static void queueOnce(NftNetlink nft, boolean byTarget) throws NetlinkException {
        TableChanges table = new TableChanges(new TableName(NftFamily.IP, "own"));
        NftRule rule = NftRule.builder()
                .anyBit(PacketField.MARK, FieldValue.u32(WAITED), false)
                .mark(WAITED, true)
                .queue(QUEUE, byTarget);
        nft.commit(List.of(
                table.addTable(),
                table.addChain(NftChain.at(NftHook.INPUT, 0, false, "input")),
                table.appendRule("input", rule)));
    }

    @Test
    void packetsWaitUntilTheyAreRepeated() throws IOException {
        try (TestNamespace host = TestNamespace.create();
                NftNetlink nft = host.nftables();
                PacketQueue queue = PacketQueue.open(host.kernel(), QUEUE, 10);
                DatagramChannel sender = host.udp(TestNamespace.IPV4, PORT + 1);
                DatagramChannel receiver = host.udp(TestNamespace.IPV4, PORT)) {
            try {
                queueOnce(nft, false);
            } catch (RefusedChangeException e) {
                queueOnce(nft, true);
            }
            sender.send(ByteBuffer.allocate(4), receiver.getLocalAddress());
            sender.send(ByteBuffer.allocate(4), receiver.getLocalAddress());

            int newest = queue.receive(Duration.ofSeconds(30)).orElseThrow();
            receiver.configureBlocking(false);
            assertThat(receiver.receive(ByteBuffer.allocate(8))).isNull();
            queue.repeatUpTo(newest);

            assertThat(receiver.receive(ByteBuffer.allocate(8))).isNotNull();
            assertThat(receiver.receive(ByteBuffer.allocate(8))).isNotNull();
            assertThatThrownBy(() -> PacketQueue.open(host.kernel(), QUEUE, 10))
                    .isInstanceOfSatisfying(
                            NetlinkException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EBUSY));
        }
    }
}
