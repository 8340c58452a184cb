package io.fastdp.controller.datapath.vxlan;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.datapath.vxlan.TunnelSockets.Frames;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.path.HeartbeatFrame;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameCutter;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures those frames of the node's VXLAN devices that the agent must handle itself. These are the heartbeats with
 * which peers test a path, and frames that must be relayed to another peer over sleeve, the user-space fallback
 * overlay. Runs on its own thread, {@code fastdp-tunnels}.
 *
 * <p>A tc filter on each device redirects heartbeats through the agent's veth pair, so one socket at the pair's bridge
 * end receives them all, and no socket sees forwarded traffic. A device has a socket of its own only while it has frames
 * for sleeve, or if the kernel lacks that tc filter.
 */
final class TunnelReader implements AutoCloseable {
    private static final int BATCH = 8;
    private static final int MAX_FRAME = 1 << 16;
    private static final Duration RETRY = Duration.ofSeconds(1);
    /** With more neighbours than these, the thread pauses between two reads, so that one wake-up serves many heartbeats. */
    private static final int MANY_NEIGHBOURS = 100;
    /** A heartbeat must be read while the agent loop still holds back the request for their count. */
    private static final Duration PAUSE = EventSink.HEARTBEAT_BATCHING.dividedBy(5);

    private static final Logger LOG = LoggerFactory.getLogger(TunnelReader.class);

    private final LinkIndex routerPort;
    private final EventSink events;
    private final Relay sleeve;
    private final TunnelSockets sockets = new TunnelSockets();
    private final FrameBatch batch = new FrameBatch(BATCH);
    private final FrameCutter cutter = new FrameCutter();
    private final ByteBuffer piece = ByteBuffer.allocateDirect(MAX_FRAME);
    private volatile Map<LinkIndex, Tunnel> tunnels = Map.of();
    private volatile Map<LinkIndex, Set<Frames>> wanted;
    private volatile @Nullable PacketPoll waiting;
    private volatile boolean pauses;
    private volatile boolean closed;

    /** Relays another peer's frame over sleeve; must not block. */
    interface Relay {
        void relay(PeerName source, PeerName destination, byte[] frame);
    }

    private TunnelReader(LinkIndex routerPort, EventSink events, Relay sleeve) {
        this.routerPort = routerPort;
        this.events = events;
        this.sleeve = sleeve;
        this.wanted = Map.of(routerPort, Set.of(Frames.HEARTBEATS));
    }

    /**
     * Starts the thread, which reads no device yet.
     *
     * @param routerPort the link on which redirected heartbeats arrive
     */
    static TunnelReader start(LinkIndex routerPort, EventSink events, Relay sleeve) throws NetlinkException {
        TunnelReader reader = new TunnelReader(routerPort, events, sleeve);
        reader.sockets.capture(reader.wanted);
        Threads.start("fastdp-tunnels", reader::run);
        return reader;
    }

    /**
     * Replaces the devices; for one thread.
     *
     * @param redirecting those devices that redirect their heartbeats
     */
    void read(Map<LinkIndex, Tunnel> devices, Set<LinkIndex> redirecting) {
        Map<LinkIndex, Set<Frames>> links = new HashMap<>(Map.of(routerPort, Set.of(Frames.HEARTBEATS)));
        devices.forEach((link, tunnel) -> {
            Set<Frames> frames = EnumSet.noneOf(Frames.class);
            if (tunnel.is(Role.HEARTBEATS) && !redirecting.contains(link)) {
                frames.add(Frames.HEARTBEATS);
            }
            if (tunnel.is(Role.TO_SLEEVE)) {
                frames.add(tunnel.is(Role.DELIVERS) ? Frames.GROUPS : Frames.ALL);
            }
            if (!frames.isEmpty()) {
                links.put(link, frames);
            }
        });
        tunnels = Map.copyOf(devices);
        // Further links may have containers' frames, which must not wait.
        pauses = links.size() == 1 && redirecting.size() > MANY_NEIGHBOURS;
        if (!links.equals(wanted)) {
            wanted = links;
            wake();
        }
    }

    private void wake() {
        PacketPoll poll = waiting;
        if (poll != null) {
            poll.wake();
        }
    }

    private void run() {
        while (!closed) {
            try {
                receiveUntilChanged(wanted);
            } catch (NetlinkException | RuntimeException e) {
                LOG.warn("Reading the VXLAN devices failed; retrying: {}", e.toString());
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
        sockets.close();
    }

    @SuppressWarnings("ReferenceEquality") // Each request is a new map.
    private void receiveUntilChanged(Map<LinkIndex, Set<Frames>> links) throws NetlinkException {
        sockets.capture(links);
        List<FrameSocket> open = sockets.all();
        try (PacketPoll poll = PacketPoll.open(open.toArray(FrameSocket[]::new))) {
            waiting = poll;
            while (links == wanted && !closed) {
                int ready = poll.await(-1);
                for (int i = 0; i < open.size(); i++) {
                    if ((ready & 1 << i) != 0) {
                        receive(open.get(i), links);
                    }
                }
                if (pauses && batch.count() < BATCH) {
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        }
    }

    private void receive(FrameSocket socket, Map<LinkIndex, Set<Frames>> links) throws NetlinkException {
        try {
            socket.receive(batch);
        } catch (NetlinkException e) {
            if (e.is(Errno.ENETDOWN)) {
                return; // The socket works again when its link is up.
            }
            throw e;
        }
        for (int frame = 0; frame < batch.count(); frame++) {
            handle(frame, links.getOrDefault(batch.link(frame), Set.of()));
        }
    }

    /** Repeats the filter's checks, since any frame may arrive while the filter is being replaced. */
    private void handle(int frame, Set<Frames> captured) {
        if (batch.length(frame) < ETHERNET_HEADER) {
            return;
        }
        ByteBuffer bytes = batch.memory().bytes();
        int at = batch.offset(frame);
        if (bytes.getLong(at) == 0 && bytes.getInt(at + Long.BYTES) == 0) {
            ByteBuffer heartbeat = bytes.slice(at, batch.length(frame));
            long connectionUid = HeartbeatFrame.connectionUid(heartbeat);
            if (captured.contains(Frames.HEARTBEATS) && HeartbeatFrame.isValid(heartbeat, connectionUid)) {
                events.post(new AgentEvent.HeartbeatArrived(connectionUid));
            }
        } else if (captured.contains(Frames.ALL) || (captured.contains(Frames.GROUPS) && (bytes.get(at) & 1) != 0)) {
            Tunnel tunnel = tunnels.get(batch.link(frame));
            if (tunnel != null) {
                relay(tunnel, frame);
            }
        }
    }

    private void relay(Tunnel tunnel, int frame) {
        if (!batch.isLarge(frame)) {
            sleeve.relay(
                    tunnel.source(),
                    tunnel.destination(),
                    copy(batch.memory().bytes(), batch.offset(frame), batch.length(frame)));
        } else if (cutter.begin(batch, frame) && cutter.longest() <= MAX_FRAME) {
            while (cutter.hasNext()) {
                sleeve.relay(tunnel.source(), tunnel.destination(), copy(piece, 0, cutter.next(piece, 0)));
            }
        }
    }

    private static byte[] copy(ByteBuffer bytes, int offset, int length) {
        byte[] copy = new byte[length];
        bytes.get(offset, copy);
        return copy;
    }

    /** Ends the thread, which closes the sockets. */
    @Override
    public void close() {
        closed = true;
        wake();
    }
}
