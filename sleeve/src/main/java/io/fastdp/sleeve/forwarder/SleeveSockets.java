package io.fastdp.sleeve.forwarder;

import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.sleeve.path.UdpAddress;

/**
 * The two sockets on which sleeve, the user-space UDP overlay, forwards traffic, and the means to wait for them.
 *
 * @param frames the packet socket, which exchanges Ethernet frames with local containers
 * @param packets the UDP socket, which exchanges sleeve packets with other peers
 * @param poll waits until a socket is readable; it reports {@code frames} as the first and {@code packets} as the
 *     second
 */
record SleeveSockets(FrameSocket frames, UdpSocket packets, PacketPoll poll) implements AutoCloseable {
    /** Buffers a burst at 10 Gbit/s while the thread waits for a processor. */
    private static final int RECEIVE_BYTES = 8 << 20;

    static SleeveSockets open(UdpAddress local, LinkIndex capture, String captureName) throws NetlinkException {
        FrameSocket frames = FrameSocket.open(capture, captureName, RECEIVE_BYTES);
        return NetlinkCalls.closingOnFailure(frames::close, () -> {
            UdpSocket packets = UdpSocket.open(local.host(), local.port(), RECEIVE_BYTES);
            return NetlinkCalls.closingOnFailure(
                    packets::close, () -> new SleeveSockets(frames, packets, PacketPoll.open(frames, packets)));
        });
    }

    @Override
    public void close() {
        poll.close();
        frames.close();
        packets.close();
    }
}
