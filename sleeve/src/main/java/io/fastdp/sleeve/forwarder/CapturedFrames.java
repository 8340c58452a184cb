package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableList;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameCutter;
import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import io.fastdp.sleeve.forwarder.SleevePlan.Reach;
import io.fastdp.sleeve.wire.PacketFormat;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Handles frames from the capture device (overlay protocol section 2): those of local containers, and those that
 * arrived by VXLAN with {@link TunnelTags} and continue by sleeve. Confined to the sleeve thread.
 */
final class CapturedFrames {
    /** The address of spanning tree (IEEE 802.1D), whose frames stay on the bridge. */
    private static final long SPANNING_TREE = 0x0180_c200_0000L;

    private static final int LONGEST = 1 << 16;

    private final SleeveState state;
    private final FrameSender sender;
    private final FrameCutter cutter = new FrameCutter();
    private final ByteBuffer piece = ByteBuffer.allocateDirect(LONGEST);

    /** The current frame's entry to the overlay, and its destination; if that is null, {@link #copies} receive it. */
    private long source;

    private @Nullable Hop destination;
    private ImmutableList<Hop> copies = ImmutableList.of();

    CapturedFrames(SleeveState state, FrameSender sender) {
        this.state = state;
        this.sender = sender;
    }

    void accept(FrameBatch batch) {
        for (int frame = 0; frame < batch.count(); frame++) {
            accept(
                    batch.memory().bytes(),
                    batch.offset(frame),
                    batch.length(frame),
                    batch.isLarge(frame) ? batch : null,
                    frame);
        }
    }

    /** Handles a frame that is not large. */
    void accept(ByteBuffer bytes, int offset, int length) {
        accept(bytes, offset, length, null, 0);
    }

    /** @param large the batch if the frame must be split first */
    private void accept(ByteBuffer bytes, int offset, int length, @Nullable FrameBatch large, int frame) {
        if (length < PacketFormat.ETHERNET_HEADER) {
            state.counts().drop(SleeveDrop.MALFORMED);
        } else if (state.table().hasTunnels() && TunnelTags.areIn(bytes, offset, length)) {
            ofTunnel(bytes, offset, length, large, frame);
        } else {
            ofContainer(bytes, offset, length, large, frame);
        }
    }

    private void ofTunnel(ByteBuffer bytes, int offset, int length, @Nullable FrameBatch large, int frame) {
        ForwardingTable table = state.table();
        Hop from = table.owner(TunnelTags.source(bytes, offset));
        Hop to = table.owner(TunnelTags.destination(bytes, offset));
        if (from == null || to == null) {
            state.counts().drop(SleeveDrop.UNKNOWN_PEER);
            return;
        }
        TunnelTags.remove(bytes, offset);
        if (large != null) {
            large.skip(frame, TunnelTags.BYTES);
        }
        int start = offset + TunnelTags.BYTES;
        int rest = length - TunnelTags.BYTES;
        Reach origin = table.reach(from.destination().value());
        if (origin == null) {
            // The source is this node: a container sent these tags, behind the ones that the datapath added.
            ofContainer(bytes, start, rest, large, frame);
            return;
        }
        source = from.destination().value();
        // The frame is a broadcast: the kernel has delivered it here, and relayed it by VXLAN.
        destination = table.isHere(to) ? null : to;
        copies = origin.passOn();
        send(bytes, start, rest, large, frame);
    }

    /** Handles a frame that arrived by a VXLAN device, as one with tags. */
    void relay(SleeveInbox.Relayed relayed) {
        ByteBuffer frame = relayed.frame();
        Reach origin = state.table().reach(relayed.source());
        if (origin == null) {
            state.counts().drop(SleeveDrop.UNKNOWN_PEER);
        } else if (relayed.destination() == state.self()) {
            sender.broadcast(origin.passOn(), relayed.source(), frame, 0, frame.limit());
        } else {
            Reach reach = state.table().reach(relayed.destination());
            sender.relay(relayed.source(), relayed.destination(), reach, frame, 0, frame.limit());
        }
    }

    private void ofContainer(ByteBuffer bytes, int offset, int length, @Nullable FrameBatch large, int frame) {
        state.counts().captured();
        ForwardingTable table = state.table();
        long address = MacField.destination(bytes, offset);
        Hop from = table.place(MacField.source(bytes, offset));
        if (from != null && !table.isHere(from)) {
            state.counts().drop(SleeveDrop.LOOP);
            return;
        }
        Hop to = table.place(address);
        if (address == SPANNING_TREE || (to != null && table.isHere(to))) {
            return;
        }
        source = state.self();
        destination = to;
        copies = table.ownBroadcast();
        send(bytes, offset, length, large, frame);
    }

    private void send(ByteBuffer bytes, int offset, int length, @Nullable FrameBatch large, int frame) {
        if (large == null) {
            send(bytes, offset, length);
        } else if (cutter.begin(large, frame)) {
            sendPieces();
        } else {
            state.counts().complain(SleeveDrop.UNCUTTABLE, state.self());
        }
    }

    private void sendPieces() {
        boolean welcome = cutter.longest() <= LONGEST;
        while (welcome && cutter.hasNext()) {
            welcome = send(piece, 0, cutter.next(piece, 0));
        }
    }

    /** Returns false if the sender was told that such frames are too large. */
    private boolean send(ByteBuffer bytes, int offset, int length) {
        Hop to = destination;
        if (to != null) {
            return sender.send(to.connection(), source, to.destination().value(), bytes, offset, length, false);
        }
        sender.broadcast(copies, source, bytes, offset, length);
        return true;
    }
}
