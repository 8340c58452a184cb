package io.fastdp.netlink.packet;

import io.fastdp.netlink.LibC;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A packet socket that sends and receives Ethernet frames on one link ({@code packet(7)}, {@code linux/if_packet.h}).
 * It receives all frames that arrive on the link, whatever their destination, but none that leave by it.
 *
 * <p>The link may have checksum and segmentation offload enabled. The bulk traffic of containers then arrives in frames
 * of up to 64 KiB; see {@link FrameBatch}. This class and {@link FrameQueue} handle both offloads.
 */
public final class FrameSocket extends PacketSocket {
    private static final int PACKET_ADD_MEMBERSHIP = 1;
    private static final int PACKET_VNET_HDR = 15;
    private static final int PACKET_MR_PROMISC = 1;
    private static final int MREQ_BYTES = 16;
    private static final int MREQ_TYPE = 4;
    private static final int EINVAL = 22;

    private long refused;
    private long unsent;

    private FrameSocket(String name, int fd) {
        super(name, fd);
    }

    /**
     * Opens one on a link of the calling thread's network namespace. Needs {@code CAP_NET_RAW}, and Linux 4.20.
     *
     * @param linkName for errors
     * @param receiveBytes how much may wait to be received
     */
    public static FrameSocket open(LinkIndex link, String linkName, int receiveBytes) throws NetlinkException {
        FrameSocket socket = openForHost(link, linkName, receiveBytes);
        return NetlinkCalls.closingOnFailure(socket::close, () -> {
            socket.receiveAll(link);
            return socket;
        });
    }

    /**
     * Opens a socket for frames addressed to this host, without enabling promiscuous mode. It sees them before any
     * packet filter.
     */
    public static FrameSocket openForHost(LinkIndex link, String linkName, int receiveBytes) throws NetlinkException {
        return open(link, linkName, receiveBytes, Optional.empty());
    }

    /**
     * Opens a socket for the frames that a filter accepts on any link; {@link FrameBatch#link} identifies the link. It
     * cannot send.
     */
    public static FrameSocket openOnAll(SocketFilter filter, int receiveBytes) throws NetlinkException {
        return open(LinkIndex.NONE, "all links", receiveBytes, Optional.of(filter));
    }

    /** Opens a socket for the frames that a filter accepts on one link, without enabling promiscuous mode. */
    public static FrameSocket openFiltered(LinkIndex link, String linkName, SocketFilter filter, int receiveBytes)
            throws NetlinkException {
        return open(link, linkName, receiveBytes, Optional.of(filter));
    }

    private static FrameSocket open(LinkIndex link, String linkName, int receiveBytes, Optional<SocketFilter> filter)
            throws NetlinkException {
        String name = "packet socket on " + linkName;
        // Protocol 0: no frame arrives, from this or other links, before the socket is bound.
        int fd = descriptor(name, LibC.AF_PACKET, LibC.SOCK_RAW);
        FrameSocket socket = new FrameSocket(name, fd);
        return NetlinkCalls.closingOnFailure(socket::close, () -> {
            socket.setReceiveBuffer(receiveBytes);
            socket.limitSendWait();
            socket.set("enable virtio headers", SOL_PACKET, PACKET_VNET_HDR, 1);
            socket.set("enable VLAN tag reporting", SOL_PACKET, PACKET_AUXDATA, 1);
            socket.set("ignore outgoing frames", SOL_PACKET, PACKET_IGNORE_OUTGOING, 1);
            if (filter.isPresent()) {
                socket.filter(filter.get());
            }
            socket.bind(ETH_P_ALL, link);
            return socket;
        });
    }

    private void receiveAll(LinkIndex link) throws NetlinkException {
        ByteBuffer membership =
                LibC.allocate(MREQ_BYTES).putInt(0, link.value()).putShort(MREQ_TYPE, (short) PACKET_MR_PROMISC);
        set("enable promiscuous mode", SOL_PACKET, PACKET_ADD_MEMBERSHIP, membership);
    }

    /**
     * Receives the frames that have arrived, without waiting, as many as fit into the batch.
     *
     * @return whether frames were received, so that there may be more
     * @throws NetlinkException with {@code ENETDOWN} once after the link went down; the socket works again when the
     *     link is up, unless the link was removed
     */
    public boolean receive(FrameBatch batch) throws NetlinkException {
        int received = receive(batch.messages);
        batch.accept(Math.max(received, 0));
        if (received == -EINVAL) {
            // The kernel cannot describe this kind of segmentation, and has dropped the frame.
            refused++;
            return true;
        }
        return checkReceived(received) > 0;
    }

    /**
     * Sends all frames and empties the queue. Frames that the kernel refuses are skipped and counted.
     *
     * @return how many it took
     */
    public int send(FrameQueue queue) throws NetlinkException {
        int taken = 0;
        int next = 0;
        int messages = queue.finish();
        while (next < messages) {
            int sent = send(queue.messages(), next, messages - next);
            if (sent < 0) {
                unsent += queue.frames(next);
            }
            for (int end = next + sent; next < end; next++) {
                taken += queue.frames(next);
            }
            next += sent < 0 ? 1 : 0;
        }
        queue.clear();
        return taken;
    }

    /** Frames that arrived since the start while there was no room for them. To be called by the receiving thread. */
    public long drops() throws NetlinkException {
        return readDrops();
    }

    /**
     * Calls since the start that lost a frame whose kind of segmentation the kernel cannot describe, such as SCTP's. The kernel
     * cuts them up itself after {@code ethtool -K NAME tx-sctp-segmentation off} at the other end of the veth pair.
     */
    public long refused() {
        return refused;
    }

    /** Frames since the start that the kernel did not take for sending. */
    public long unsent() {
        return unsent;
    }
}
