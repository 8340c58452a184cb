package io.fastdp.netlink.queue;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSubscription;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Delays the packets that firewall rules send to one NFQUEUE, and then lets the rules evaluate them again. It never
 * reads their content. The kernel drops a packet if the queue is full or has no reader.
 *
 * <p>One thread may call {@link #receive} while another calls {@link #repeatUpTo}. Any thread may close the queue.
 */
public final class PacketQueue implements Closeable {
    // linux/netfilter/nfnetlink_queue.h
    private static final int NFNL_SUBSYS_QUEUE = 3;
    private static final int PACKET = NetfilterMessage.type(NFNL_SUBSYS_QUEUE, 0);
    private static final int CONFIG = NetfilterMessage.type(NFNL_SUBSYS_QUEUE, 2);
    private static final int VERDICT_BATCH = NetfilterMessage.type(NFNL_SUBSYS_QUEUE, 3);
    private static final int NFQA_PACKET_HDR = 1;
    private static final int NFQA_VERDICT_HDR = 2;
    private static final int NFQA_CFG_CMD = 1;
    private static final int NFQA_CFG_PARAMS = 2;
    private static final int NFQA_CFG_QUEUE_MAXLEN = 3;
    private static final int NFQA_CFG_MASK = 4;
    private static final int NFQA_CFG_FLAGS = 5;
    private static final int NFQNL_CFG_CMD_BIND = 1;
    private static final int NFQNL_COPY_META = 1;
    private static final int NFQA_CFG_F_GSO = 4;
    private static final int NF_REPEAT = 4; // linux/netfilter.h

    /** The kernel memory that the message of one packet takes. */
    private static final int MESSAGE_BYTES = 1024;

    private final NetlinkSubscription subscription;
    private final int number;

    private PacketQueue(NetlinkSubscription subscription, int number) {
        this.subscription = subscription;
        this.number = number;
    }

    /**
     * Becomes the reader of a queue.
     *
     * @param number 0 to 65535
     * @param capacity how many packets may wait
     * @throws NetlinkException EBUSY if another socket reads the queue, or without CAP_NET_ADMIN; EINVAL if the kernel has no
     *     such queues
     */
    public static PacketQueue open(NetlinkKernel kernel, int number, int capacity) throws NetlinkException {
        AttributeWriter bind = NetfilterMessage.body(0, number)
                .nest(NFQA_CFG_CMD, it -> it.putU8(NFQNL_CFG_CMD_BIND).putU8(0).putBe16(0))
                .nest(NFQA_CFG_PARAMS, it -> it.putBe32(0).putU8(NFQNL_COPY_META))
                .be32(NFQA_CFG_QUEUE_MAXLEN, capacity)
                .be32(NFQA_CFG_MASK, NFQA_CFG_F_GSO)
                .be32(NFQA_CFG_FLAGS, NFQA_CFG_F_GSO);
        String operation = "read packets of queue " + number;
        try {
            return new PacketQueue(
                    NetlinkSubscription.open(
                            operation,
                            kernel,
                            NetlinkProtocol.NETFILTER,
                            capacity * MESSAGE_BYTES,
                            List.of(NetlinkMessage.request(CONFIG, 0, bind))),
                    number);
        } catch (NetlinkException e) {
            throw e.is(Errno.EPERM) ? new NetlinkException(operation, Errno.EBUSY, e) : e;
        }
    }

    /**
     * Waits for packets.
     *
     * @return the id of the newest one that was read; empty after the timeout
     * @throws NetlinkException if the socket failed or was closed
     */
    public OptionalInt receive(Duration timeout) throws NetlinkException {
        return subscription.receive(timeout, PacketQueue::id, OptionalInt.empty()).stream()
                .flatMapToInt(OptionalInt::stream)
                .reduce((older, newer) -> newer);
    }

    private static Optional<OptionalInt> id(NetlinkMessage message) {
        if (message.type() != PACKET) {
            return Optional.empty();
        }
        AttributeReader from = NetfilterMessage.attributes(message.payload());
        byte[] header = from.seek(NFQA_PACKET_HDR) ? from.bytes() : new byte[0];
        if (header.length < Integer.BYTES) {
            throw new MalformedMessageException(0, "nfqnl_msg_packet_hdr", header.length + " bytes");
        }
        return Optional.of(OptionalInt.of(ByteBuffer.wrap(header).getInt()));
    }

    /** Sends this packet and all older ones back to the start of the base chain that queued them. They keep their marks. */
    public void repeatUpTo(int id) throws NetlinkException {
        AttributeWriter verdict = NetfilterMessage.body(0, number)
                .nest(NFQA_VERDICT_HDR, it -> it.putBe32(NF_REPEAT).putBe32(id));
        subscription.send(NetlinkMessage.request(VERDICT_BATCH, 0, verdict));
    }

    /** Frees the queue. The kernel drops the packets that wait in it. */
    @Override
    public void close() {
        subscription.close();
    }
}
