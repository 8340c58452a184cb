package io.fastdp.sleeve.forwarder;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.packet.DatagramBatch;
import io.fastdp.sleeve.crypto.PacketOpener;
import io.fastdp.sleeve.forwarder.SleevePlan.Reach;
import io.fastdp.sleeve.path.UdpAddress;
import io.fastdp.sleeve.wire.PacketFormat;
import io.fastdp.sleeve.wire.PacketReader;
import io.fastdp.sleeve.wire.SpecialFrame;
import java.nio.ByteBuffer;

/**
 * Handles the UDP packets that sleeve (the user-space UDP overlay) receives from other peers. It decrypts each packet,
 * and delivers its Ethernet frames to local containers or relays them to other peers. Only the thread of the sleeve
 * event loop may use it.
 */
final class ReceivedPacketHandler {
    private final SleeveState state;
    private final SleevePaths paths;
    private final FrameSender sender;
    private final LocalDelivery delivery;
    private final SleeveListener listener;
    private final PacketReader reader = new PacketReader();
    private final MacReportLimiter reportLimiter = new MacReportLimiter();

    ReceivedPacketHandler(
            SleeveState state, SleevePaths paths, FrameSender sender, LocalDelivery delivery, SleeveListener listener) {
        this.state = state;
        this.paths = paths;
        this.sender = sender;
        this.delivery = delivery;
        this.listener = listener;
    }

    /** Handles all packets of a batch. Its memory may be reused after {@link LocalDelivery#flush}. */
    void accept(DatagramBatch batch) {
        for (int packet = 0; packet < batch.count(); packet++) {
            accept(
                    batch.memory(),
                    batch.offset(packet),
                    batch.length(packet),
                    batch.high(packet),
                    batch.low(packet),
                    batch.port(packet));
        }
    }

    void accept(NativeMemory memory, int start, int length, long high, long low, int port) {
        state.counts().packetIn(length);
        ByteBuffer bytes = memory.bytes();
        int end = start + length;
        long name = PacketFormat.sender(bytes, start, end);
        SleeveLink link = name < 0 ? null : state.links().from(name);
        if (link == null) {
            state.counts().drop(SleeveDrop.STRANGER);
        } else if (isOpened(link, bytes, start, end)) {
            reader.read(bytes, start + link.headerLength(), end);
            while (reader.next()) {
                state.counts().frameIn();
                frame(link, memory, high, low, port);
            }
            if (reader.isMalformed()) {
                state.counts().dropAndLog(SleeveDrop.MALFORMED, link.peer());
            }
        }
    }

    private boolean isOpened(SleeveLink link, ByteBuffer bytes, int start, int end) {
        PacketOpener opener = link.opener();
        if (opener == null) {
            return true;
        }
        switch (opener.open(bytes, start, end)) {
            case OPENED -> {
                link.markOpened();
                return true;
            }
            case FORGED -> {
                if (link.hasOpened()) {
                    state.counts().dropAndLog(SleeveDrop.FORGED, link.peer());
                } else {
                    state.counts().drop(SleeveDrop.FORGED);
                }
            }
            case REPLAYED -> state.counts().drop(SleeveDrop.REPLAYED);
        }
        return false;
    }

    private void frame(SleeveLink link, NativeMemory memory, long high, long low, int port) {
        long source = reader.source();
        long destination = reader.destination();
        if (reader.isRunt()) {
            state.counts().dropAndLog(SleeveDrop.MALFORMED, link.peer());
        } else if (reader.isSpecial()) {
            if (source == link.peer() && destination == state.self()) {
                SpecialFrame.read(memory.bytes(), reader.offset(), reader.length())
                        .ifPresent(frame -> paths.receive(link, frame, new UdpAddress(high, low, port)));
            } else {
                state.counts().drop(SleeveDrop.MISPLACED);
            }
        } else if (!link.isFrom(high, low, port)) {
            state.counts().drop(SleeveDrop.ELSEWHERE);
        } else if (source == state.self()) {
            state.counts().drop(SleeveDrop.LOOP);
        } else {
            state.onTraffic();
            Reach origin = state.table().reach(source);
            if (origin == null) {
                state.counts().drop(SleeveDrop.UNKNOWN_PEER);
            } else if (destination == state.self()) {
                forUs(source, link.peer(), origin, memory);
            } else {
                Reach reach = state.table().reach(destination);
                sender.relay(source, destination, reach, memory.bytes(), reader.offset(), reader.length());
            }
        }
    }

    private void forUs(long source, long previousHop, Reach origin, NativeMemory memory) {
        ByteBuffer bytes = memory.bytes();
        int offset = reader.offset();
        int length = reader.length();
        learn(MacField.source(bytes, offset), source);
        // The broadcast is sent first, because delivery may change the frame.
        if (!state.table().isLocal(MacField.destination(bytes, offset))) {
            sender.broadcast(origin.passOn(), source, previousHop, bytes, offset, length);
            if (origin.passOnByKernel()) {
                sender.byKernel(source, state.self(), bytes, offset, length);
            }
        }
        delivery.deliver(memory, offset, length);
        state.counts().delivered();
    }

    private void learn(long mac, long peer) {
        if (mac != 0
                && !MacField.isGroup(mac)
                && !state.table().isLocal(mac)
                && reportLimiter.shouldReport(mac, peer, state.now().toSeconds())) {
            listener.learned(MacAddress.of(mac), PeerName.of(peer));
        }
    }
}
