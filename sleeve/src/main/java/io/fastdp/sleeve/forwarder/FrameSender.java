package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableList;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import io.fastdp.sleeve.forwarder.SleevePlan.Reach;
import io.fastdp.sleeve.frame.InnerFragments;
import io.fastdp.sleeve.frame.SendChoice;
import io.fastdp.sleeve.frame.TooBigAnswer;
import io.fastdp.sleeve.path.PathView;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Queues Ethernet frames for sending to their next hop over sleeve, the user-space UDP overlay. A frame that exceeds
 * the path MTU is fragmented, answered with an ICMP error, or dropped. Only the thread
 * of the sleeve event loop may use it.
 */
final class FrameSender {
    private final SleeveState state;
    private final PacketOutbox outbox;
    private final LocalDelivery delivery;
    private final SleeveListener listener;
    private final InnerFragments fragments = new InnerFragments();
    private final NativeMemory part = NativeMemory.ofNetworkOrder(1 << 16);
    private final NativeMemory answer = NativeMemory.ofNetworkOrder(TooBigAnswer.LONGEST_OF_IPV6);

    /** The frames and fragments that were added to the outbox. */
    private long queued;

    FrameSender(SleeveState state, PacketOutbox outbox, LocalDelivery delivery, SleeveListener listener) {
        this.state = state;
        this.outbox = outbox;
        this.delivery = delivery;
        this.listener = listener;
    }

    /**
     * Sends a frame to its next hop.
     *
     * @param connection to the next hop
     * @param source the peer where the frame entered the overlay
     * @param destination the peer that it is for
     * @param frame in big-endian order, and copied
     * @param broadcast whether the frame is a broadcast
     * @return false if an ICMP error was sent because the frame is too large, so that the next one needs none
     */
    boolean send(
            long connection,
            long source,
            long destination,
            ByteBuffer frame,
            int offset,
            int length,
            boolean broadcast) {
        SleeveLink link = state.links().towards(connection);
        PathView path = link == null ? null : link.view();
        if (link == null || path == null || !path.remote().isKnown()) {
            state.counts().drop(SleeveDrop.NO_PATH);
            return true;
        }
        state.onTraffic();
        if (!broadcast) { // one broadcast would count as use of every path
            link.path().onFrameSent();
        }
        switch (SendChoice.forEither(frame, offset, length, path, broadcast)) {
            case DF_CHANNEL -> add(link.outlet(true), source, destination, frame, offset, length);
            case OTHER_CHANNEL -> add(link.outlet(false), source, destination, frame, offset, length);
            case FRAGMENT -> {
                for (fragments.of(frame, offset, length, path.mtu()); fragments.next(part.bytes(), 0); ) {
                    add(link.outlet(true), source, destination, part.bytes(), 0, fragments.length());
                }
            }
            case ANSWER -> {
                state.counts().drop(SleeveDrop.TOO_BIG);
                answer(
                        source,
                        destination,
                        TooBigAnswer.writeForEither(frame, offset, length, path.mtu(), answer.bytes(), 0));
                return false;
            }
            case DROP -> state.counts().drop(SleeveDrop.TOO_BIG);
        }
        return true;
    }

    private void add(ChannelQueue outlet, long source, long destination, ByteBuffer frame, int offset, int length) {
        if (outlet.headers + length > outlet.maxPayload()) {
            state.counts().drop(SleeveDrop.TOO_BIG);
        } else {
            outbox.add(outlet, source, destination, frame, offset, length);
            queued++;
        }
    }

    /** Sends the ICMP error to the frame's source, on behalf of its destination. */
    private void answer(long source, long destination, int length) {
        if (length == 0) {
            return;
        }
        if (source == state.self()) {
            delivery.deliver(answer, 0, length);
            delivery.flush();
            return;
        }
        Reach back = state.table().reach(source);
        if (back != null) {
            relay(/* source= */ destination, /* destination= */ source, back, answer.bytes(), 0, length);
        }
    }

    /** Sends a copy to each of the next hops that the multicast filter allows, addressed to that hop. */
    void broadcast(ImmutableList<Hop> hops, long source, ByteBuffer frame, int offset, int length) {
        broadcast(hops, source, source, frame, offset, length);
    }

    /** The same, but without a copy for the neighbour from which the frame came (split horizon). */
    void broadcast(ImmutableList<Hop> hops, long source, long previousHop, ByteBuffer frame, int offset, int length) {
        GroupFilter groups = state.groups();
        boolean filtered = groups.appliesTo(frame, offset, length);
        for (int i = 0; i < hops.size(); i++) {
            Hop hop = hops.get(i);
            long neighbour = hop.destination().value();
            if (neighbour == previousHop) {
                continue;
            }
            if (filtered && !groups.sends(neighbour, MacField.destination(frame, offset))) {
                state.counts().groupCopySuppressed(length);
                continue;
            }
            long before = queued;
            send(hop.connection(), source, neighbour, frame, offset, length, true);
            if (filtered && queued != before) {
                state.counts().groupCopySent(length);
            }
        }
    }

    /** Relays a frame between two other peers, over sleeve or through the kernel data path. */
    void relay(long source, long destination, @Nullable Reach reach, ByteBuffer frame, int offset, int length) {
        if (reach == null) {
            state.counts().drop(SleeveDrop.UNKNOWN_PEER);
        } else if (reach.connection().isPresent()) {
            send(reach.connection().getAsLong(), source, destination, frame, offset, length, false);
        } else {
            byKernel(source, destination, frame, offset, length);
        }
    }

    /** Lets the kernel forward a frame. */
    void byKernel(long source, long destination, ByteBuffer frame, int offset, int length) {
        byte[] copy = new byte[length];
        frame.get(offset, copy);
        listener.forKernel(PeerName.of(source), PeerName.of(destination), copy);
    }
}
