package io.fastdp.controller.datapath.vxlan;

import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.DatagramQueue;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.odp.TunnelKey;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends single frames over VXLAN on a node without openvswitch: heartbeats, and frames that arrived over sleeve, the
 * user-space fallback overlay. It writes the VXLAN header itself (RFC 7348) and uses a UDP socket instead of the
 * neighbour's VXLAN device. That device may currently send elsewhere, whereas a heartbeat must test the direct path.
 * Confined to one thread, except {@link #close}.
 */
final class TunnelSender implements AutoCloseable {
    private static final int HEADER = 8;
    private static final int HAS_VNI = 0x0800_0000;
    private static final int MAX_FRAME = 1 << 16;

    private final Map<InetAddress, UdpSocket> sockets = new ConcurrentHashMap<>();
    private final NativeMemory packet = NativeMemory.ofNetworkOrder(HEADER + MAX_FRAME);
    private final DatagramQueue queue = new DatagramQueue(1);
    private long hash;

    /** Takes new source ports when the frames' hash changes, as a tunnel of the kernel does. */
    void followHash(long next) {
        if (next != hash) {
            hash = next;
            close();
            sockets.clear();
        }
    }

    /** Like the kernel, drops a frame that has no route or is too large for it. */
    void send(ByteBuffer frame, TunnelKey key, int udpPort) throws NetlinkException {
        InetAddress local = key.src();
        if (frame.remaining() > MAX_FRAME) {
            return;
        }
        UdpSocket socket = sockets.get(local);
        if (socket == null) {
            socket = UdpSocket.open(local, 0, 0);
            sockets.put(local, socket);
            // NAT cannot correct a checksum inside ESP. The VXLAN devices send none either.
            socket.omitChecksums();
        }
        packet.bytes()
                .putInt(0, HAS_VNI)
                .putInt(Integer.BYTES, (int) key.id() << Byte.SIZE)
                .put(HEADER, frame, frame.position(), frame.remaining());
        queue.clear();
        queue.add(
                packet,
                0,
                HEADER + frame.remaining(),
                InetSocketName.high(key.dst()),
                InetSocketName.low(key.dst()),
                udpPort);
        socket.send(queue, UdpSocket.Fragmentation.FORBIDDEN);
    }

    @Override
    public void close() {
        sockets.values().forEach(UdpSocket::close);
    }
}
