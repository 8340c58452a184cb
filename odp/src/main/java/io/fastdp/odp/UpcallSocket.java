package io.fastdp.odp;

import static io.fastdp.odp.uapi.OvsUapi.OVS_PACKET_FAMILY;

import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetlinkOption;
import io.fastdp.netlink.NetlinkProtocol;
import io.fastdp.netlink.NetlinkTransport;
import io.fastdp.netlink.generic.GenericMessage;
import io.fastdp.netlink.generic.GenericNetlink;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A netlink socket that receives upcalls, such as packets that match no flow, once its {@link #portId} is set on a
 * vport or datapath.
 *
 * <p>If its receive buffer is full, the kernel drops packets and counts them as lost in {@link Datapath.Stats}. No
 * exception reports that.
 *
 * <p>Threading: {@link #receive} by one thread; {@link #close} and the counters by any.
 */
public final class UpcallSocket implements Closeable {
    /** About 13 000 small packets, since the kernel counts its own memory. */
    private static final int RECEIVE_BUFFER_BYTES = 8 << 20;

    private final NetlinkTransport transport;
    private final int family;
    private final AtomicLong malformed = new AtomicLong();

    private UpcallSocket(NetlinkTransport transport, int family) {
        this.transport = transport;
        this.family = family;
    }

    /**
     * Opens a socket in the calling thread's network namespace.
     *
     * @throws OdpUnavailableException if the kernel has no openvswitch datapath
     */
    public static UpcallSocket open(NetlinkKernel kernel) throws NetlinkException {
        int family;
        try (GenericNetlink netlink = GenericNetlink.open(kernel)) {
            family = OdpClient.required(netlink, OVS_PACKET_FAMILY).id();
        }
        NetlinkTransport transport = kernel.open(NetlinkProtocol.GENERIC);
        return NetlinkCalls.closingOnFailure(transport::close, () -> {
            transport.setOption(NetlinkOption.NO_ENOBUFS, true);
            transport.setReceiveBuffer(RECEIVE_BUFFER_BYTES);
            return new UpcallSocket(transport, family);
        });
    }

    /** The netlink port id of this socket, for vports and datapaths. */
    public int portId() {
        return transport.portId();
    }

    /**
     * Waits for packets and takes all that one system call gives.
     *
     * @param timeout zero or less to poll without waiting
     * @return in the order of arrival; empty on timeout
     * @throws io.fastdp.netlink.NetlinkClosedException after {@link #close}
     */
    public List<Upcall> receive(Duration timeout) throws NetlinkException {
        List<Upcall> upcalls = new ArrayList<>();
        transport.receiveMany(timeout, datagram -> decode(datagram, upcalls));
        return upcalls;
    }

    private void decode(ByteBuffer datagram, List<Upcall> into) {
        try {
            for (NetlinkMessage message : NetlinkMessage.parseAll(datagram)) {
                if (message.type() == family) {
                    into.add(UpcallCodec.read(GenericMessage.of(message)));
                }
            }
        } catch (MalformedMessageException e) {
            malformed.incrementAndGet();
        }
    }

    /** How many datagrams could not be decoded, and were dropped. */
    public long malformed() {
        return malformed.get();
    }

    /** Ends a {@link #receive} that is waiting. Idempotent. */
    @Override
    public void close() {
        transport.close();
    }
}
