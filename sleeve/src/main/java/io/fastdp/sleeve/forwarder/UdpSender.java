package io.fastdp.sleeve.forwarder;

import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.DatagramQueue;
import io.fastdp.netlink.packet.UdpSocket;
import io.fastdp.netlink.packet.UdpSocket.Fragmentation;
import io.fastdp.sleeve.path.UdpAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes the outgoing packets of sleeve (the user-space UDP overlay) from its send buffer, {@link PacketOutbox}, to the
 * UDP socket. It sends one batch with the DF (don't fragment) bit and then one without it. Within each batch, the
 * packets of one connection stay together. Only the thread of the sleeve event loop may use it.
 */
final class UdpSender implements PacketSender {
    /** {@code EMSGSIZE}. */
    private static final int TOO_LONG = 90;

    private final UdpSocket socket;
    private final TrafficCounters counts;
    private final DatagramQueue queue = new DatagramQueue(PacketOutbox.MAX_PACKETS);
    private final SleeveLink[] owners = new SleeveLink[PacketOutbox.MAX_PACKETS];
    private final Set<SleeveLink> refused = new LinkedHashSet<>();

    UdpSender(UdpSocket socket, TrafficCounters counts) {
        this.socket = socket;
        this.counts = counts;
    }

    @Override
    public void send(PacketOutbox outbox) {
        send(outbox, true);
        send(outbox, false);
    }

    private void send(PacketOutbox outbox, boolean dontFragment) {
        queue.clear();
        List<ChannelQueue> used = outbox.used();
        for (int i = 0; i < used.size(); i++) {
            if (used.get(i).dontFragment == dontFragment) {
                enqueue(outbox, used.get(i));
            }
        }
        if (queue.count() == 0) {
            return;
        }
        try {
            socket.send(queue, dontFragment ? Fragmentation.FORBIDDEN : Fragmentation.ALLOWED);
        } catch (NetlinkClosedException e) {
            return;
        } catch (NetlinkException e) {
            counts.dropAndLog(SleeveDrop.PACKET_UNSENT, e);
        }
        if (queue.failures() > 0) {
            handleFailures();
        }
    }

    private void enqueue(PacketOutbox outbox, ChannelQueue outlet) {
        UdpAddress to = outlet.link.view().remote();
        for (int packet = outlet.first; packet != ChannelQueue.NONE; packet = outbox.following(packet)) {
            owners[queue.count()] = outlet.link;
            queue.add(outbox.memory(), outbox.offset(packet), outbox.length(packet), to.high(), to.low(), to.port());
            counts.packetOut(outbox.length(packet));
        }
    }

    private void handleFailures() {
        for (int datagram = 0; datagram < queue.count(); datagram++) {
            int error = queue.error(datagram);
            if (error == TOO_LONG) {
                refused.add(owners[datagram]);
            } else if (error != 0) {
                counts.dropAndLog(SleeveDrop.PACKET_UNSENT, owners[datagram].peer());
            }
        }
    }

    /** The connections with packets that were too long since the last call. */
    List<SleeveLink> takeRefused() {
        if (refused.isEmpty()) {
            return List.of();
        }
        List<SleeveLink> taken = List.copyOf(refused);
        refused.clear();
        return taken;
    }
}
