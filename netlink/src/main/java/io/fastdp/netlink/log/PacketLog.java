package io.fastdp.netlink.log;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkSubscription;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Receives the packets that firewall rules log to one NFLOG group. Packets that are not read in time are dropped and
 * counted, which bounds the cost of a flood.
 *
 * <p>{@link #receive} is for one thread; the rest may be called from any.
 */
public final class PacketLog implements Closeable {
    /** How long the kernel collects packets, unless a few kB are full earlier, to reduce wake-ups. In 1/100 s. */
    private static final int FLUSH_TIMEOUT = 10;

    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;
    private static final int MAX_SNAP_LENGTH = 0xffff;

    private final NetlinkSubscription subscription;
    private final AtomicLong lost = new AtomicLong();
    /** The number of the next packet. The kernel numbers the packets of a group, also those that it cannot queue. */
    private int expected;

    private PacketLog(NetlinkSubscription subscription) {
        this.subscription = subscription;
    }

    /**
     * Opens a group.
     *
     * @param group 0 to 65535
     * @param snapLength how many octets of a packet are read at most; the rule that logs it may ask for fewer
     * @throws NetlinkException EBUSY if another socket reads the group, or without CAP_NET_ADMIN: the kernel returns
     *     the same error for both
     */
    public static PacketLog open(NetlinkKernel kernel, int group, int snapLength) throws NetlinkException {
        return open(kernel, group, binding(group, snapLength), RECEIVE_BUFFER_BYTES);
    }

    /**
     * Opens a group whose packets are read whole, and are in the socket before the rule that logs them has ended.
     *
     * @param bufferBytes how much kernel memory the unread packets may take
     * @throws NetlinkException as for {@link #open}
     */
    public static PacketLog openUnbatched(NetlinkKernel kernel, int group, int bufferBytes) throws NetlinkException {
        return open(kernel, group, binding(group, MAX_SNAP_LENGTH).be32(LogCodec.NFULA_CFG_QTHRESH, 1), bufferBytes);
    }

    private static AttributeWriter binding(int group, int snapLength) {
        return NetfilterMessage.body(0, group)
                .u8(LogCodec.NFULA_CFG_CMD, LogCodec.NFULNL_CFG_CMD_BIND)
                .nest(
                        LogCodec.NFULA_CFG_MODE,
                        mode -> mode.putBe32(snapLength)
                                .putU8(LogCodec.NFULNL_COPY_PACKET)
                                .putU8(0))
                .be32(LogCodec.NFULA_CFG_TIMEOUT, FLUSH_TIMEOUT)
                .be16(LogCodec.NFULA_CFG_FLAGS, LogCodec.NFULNL_CFG_F_SEQ);
    }

    private static PacketLog open(NetlinkKernel kernel, int group, AttributeWriter bind, int bufferBytes)
            throws NetlinkException {
        String operation = "read packets logged to group " + group;
        try {
            return new PacketLog(NetlinkSubscription.open(
                    operation,
                    kernel,
                    NetlinkProtocol.NETFILTER,
                    bufferBytes,
                    List.of(NetlinkMessage.request(LogCodec.CONFIG, 0, bind))));
        } catch (NetlinkException e) {
            throw e.is(Errno.EPERM) ? new NetlinkException(operation, Errno.EBUSY, e) : e;
        }
    }

    /**
     * Waits for packets, which come up to 0.1 s late unless the group is unbatched.
     *
     * @return the queued ones, a few thousand at most; empty after the timeout or {@link #wake}
     * @throws NetlinkException if the socket failed or was closed
     */
    public List<LoggedPacket> receive(Duration timeout) throws NetlinkException {
        // A malformed message is counted as lost, too, when the next number arrives.
        return subscription.receive(timeout, this::read, Optional.<LoggedPacket>empty()).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Optional<LoggedPacket>> read(NetlinkMessage message) {
        if (message.type() != LogCodec.PACKET) {
            return Optional.empty();
        }
        LogCodec.Numbered read = LogCodec.read(message.payload());
        lost.addAndGet(Integer.toUnsignedLong(read.number() - expected));
        expected = read.number() + 1;
        return Optional.of(Optional.of(read.packet()));
    }

    /** How many packets were logged and not read, as of the latest received one. */
    public long lost() {
        return lost.get();
    }

    /** Makes a waiting {@link #receive} return. */
    public void wake() {
        subscription.wake();
    }

    /** Frees the group. */
    @Override
    public void close() {
        subscription.close();
    }
}
