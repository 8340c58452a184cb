package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableList;
import io.fastdp.netlink.HeaderLengths;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameCutter;
import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import io.fastdp.sleeve.forwarder.SleevePlan.Reach;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Forwards Ethernet frames from this host's kernel to other peers over sleeve, the user-space UDP overlay. The kernel
 * hands the frames to sleeve on a network interface called the capture device. Only the thread of the sleeve event loop
 * may use it.
 *
 * <p>A frame either comes from a local container, or arrived from another peer over VXLAN and must be relayed. In the
 * second case it carries two VLAN tags that identify its source and destination peer; see {@link TunnelTags}.
 */
final class CapturedFrameHandler {
    /** The address of spanning tree (IEEE 802.1D), whose frames stay on the bridge. */
    private static final long SPANNING_TREE = 0x0180_c200_0000L;

    private static final int LONGEST = 1 << 16;

    private final SleeveState state;
    private final FrameSender sender;
    private final FrameCutter cutter = new FrameCutter();
    private final ByteBuffer piece = ByteBuffer.allocateDirect(LONGEST);

    /**
     * The peer where the current frame entered the overlay, and its destination; if that is null, {@link #copies}
     * receive it.
     */
    private long source;

    private @Nullable Hop destination;
    private ImmutableList<Hop> copies = ImmutableList.of();

    CapturedFrameHandler(SleeveState state, FrameSender sender) {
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

    /** @param large the frame's batch if the frame must be segmented first */
    void accept(ByteBuffer bytes, int offset, int length, @Nullable FrameBatch large, int frame) {
        if (length < HeaderLengths.ETHERNET_HEADER) {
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
            // The source is this node, so a container sent these tags, inside the ones that the datapath added.
            ofContainer(bytes, start, rest, large, frame);
            return;
        }
        source = from.destination().value();
        // The frame is a broadcast: the kernel has delivered it here, and relayed it over VXLAN.
        destination = table.isHere(to) ? null : to;
        copies = origin.passOn();
        send(bytes, start, rest, large, frame);
    }

    /** Handles a frame that arrived on a VXLAN device like a tagged one. */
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
            state.counts().dropAndLog(SleeveDrop.UNCUTTABLE, state.self());
        }
    }

    private void sendPieces() {
        boolean welcome = cutter.longest() <= LONGEST;
        while (welcome && cutter.hasNext()) {
            welcome = send(piece, 0, cutter.next(piece, 0));
        }
    }

    /** Returns false if an ICMP error was sent because such frames are too large. */
    private boolean send(ByteBuffer bytes, int offset, int length) {
        Hop to = destination;
        if (to != null) {
            return sender.send(to.connection(), source, to.destination().value(), bytes, offset, length, false);
        }
        sender.broadcast(copies, source, bytes, offset, length);
        return true;
    }
}
