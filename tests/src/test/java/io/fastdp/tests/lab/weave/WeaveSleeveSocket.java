package io.fastdp.tests.lab.weave;

import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.packet.DatagramBatch;
import io.fastdp.netlink.packet.DatagramQueue;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.sleeve.path.UdpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.OptionalInt;

/** The UDP socket of a simulated Weave Net sleeve overlay. */
final class WeaveSleeveSocket implements AutoCloseable {
    private static final int PORT = 6783;
    private static final int RECEIVE_BYTES = 1 << 20;
    private static final int EMSGSIZE = 90;

    private final UdpSocket socket = UdpSocket.open(0, PORT, RECEIVE_BYTES);
    private final PacketPoll poll = PacketPoll.open(socket);
    private final DatagramQueue queue = new DatagramQueue(1);

    /** Opens it in the network namespace of the calling thread. */
    WeaveSleeveSocket() throws IOException {}

    /** Takes packets, in buffers of their own, direct and of big-endian order. */
    interface Receiver {
        void receive(ByteBuffer packet, UdpAddress from);
    }

    /** Hands over all packets, on a thread of its own, until this is closed. */
    void onPacket(Receiver receiver) {
        Thread thread = new Thread(() -> read(receiver), "original-packets");
        thread.setDaemon(true);
        thread.start();
    }

    private void read(Receiver receiver) {
        DatagramBatch batch = new DatagramBatch(16);
        try {
            while (true) {
                poll.await(-1);
                socket.receive(batch);
                for (int i = 0; i < batch.count(); i++) {
                    ByteBuffer packet = ByteBuffer.allocateDirect(batch.length(i));
                    packet.put(0, batch.memory().bytes(), batch.offset(i), batch.length(i));
                    receiver.receive(packet, new UdpAddress(batch.high(i), batch.low(i), batch.port(i)));
                }
            }
        } catch (NetlinkClosedException e) {
            return; // as it should end
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a packet; the path's MTU if it is too long for that. */
    OptionalInt send(NativeMemory packet, int length, boolean dontFragment, UdpAddress to) throws IOException {
        queue.clear();
        queue.add(packet, 0, length, to.high(), to.low(), to.port());
        socket.send(queue, dontFragment ? UdpSocket.Fragmentation.FORBIDDEN : UdpSocket.Fragmentation.ALLOWED);
        return switch (queue.error(0)) {
            case 0 -> OptionalInt.empty();
            case EMSGSIZE -> OptionalInt.of(socket.pathMtu(to.host()));
            default -> throw new IOException("error " + queue.error(0) + " on sending to " + to);
        };
    }

    @Override
    public void close() {
        poll.close();
        socket.close();
    }
}
