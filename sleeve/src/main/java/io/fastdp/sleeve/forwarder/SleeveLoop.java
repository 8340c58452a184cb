package io.fastdp.sleeve.forwarder;

import com.google.common.collect.Comparators;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.DatagramBatch;
import io.fastdp.netlink.packet.FrameBatch;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of sleeve, the user-space UDP overlay, which runs on one dedicated thread. Each iteration polls a
 * packet socket for local frames and a UDP socket for other peers' packets, reads a batch from each, and forwards the
 * frames. Other threads pass work to the loop only through the queues of {@link SleeveInbox}.
 */
final class SleeveLoop implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(SleeveLoop.class);

    /** Bits of {@link SleeveSockets#poll}. */
    private static final int FRAMES = 1;

    private static final int PACKETS = 2;

    private static final int BATCH = 32;
    private static final Duration STATISTICS = Duration.ofSeconds(10);

    /** The maximum number of send rounds per iteration: refused packets cause new probes, which may be refused too. */
    private static final int MAX_ROUNDS = 4;

    /** After this many consecutive failed iterations, the error is not that of a single frame. */
    private static final int LASTING_FAILURES = 100;

    private static final Duration FAILURE_PAUSE = Duration.ofMillis(10);
    /** Lets one wake-up serve many heartbeats. It is well below the time after which a peer repeats an MTU probe. */
    private static final Duration IDLE_PAUSE = Duration.ofMillis(2);

    private final SleeveSockets sockets;
    private final SleeveInbox inbox;
    private final Supplier<Duration> clock;
    private final SleeveState state;
    private final UdpSender packetSender;
    private final PacketOutbox outbox;
    private final LocalDelivery delivery;
    private final FrameSender sender;
    private final SleevePaths paths;
    private final CapturedFrameHandler captured;
    private final ReceivedPacketHandler arrived;
    private final UnderlayFilter filter;
    private final FrameBatch frames = new FrameBatch(BATCH);
    private final DatagramBatch packets = new DatagramBatch(BATCH);
    private Duration nextStatistics = Duration.ZERO;
    private long failures;

    /** Sockets that filled a batch, and so probably have more. */
    private int pending;

    SleeveLoop(SleeveSockets sockets, SleeveInbox inbox, SleeveListener listener, Supplier<Duration> clock) {
        this.sockets = sockets;
        this.inbox = inbox;
        this.clock = clock;
        state = new SleeveState(inbox.table());
        packetSender = new UdpSender(sockets.packets(), state.counts());
        outbox = new PacketOutbox(packetSender, state.counts());
        delivery = new CaptureDelivery(sockets.frames(), state.counts());
        sender = new FrameSender(state, outbox, delivery, listener);
        paths = new SleevePaths(state, outbox, listener);
        captured = new CapturedFrameHandler(state, sender);
        arrived = new ReceivedPacketHandler(state, paths, sender, delivery, listener);
        filter = new UnderlayFilter(sockets.packets());
    }

    TrafficCounters counts() {
        return state.counts();
    }

    @Override
    public void run() {
        boolean open = true;
        while (open) {
            open = turn();
        }
    }

    /** Returns false when the sockets are closed. */
    private boolean turn() {
        try {
            int ready = pending == 0 ? sockets.poll().await(millis()) : pending;
            pending = 0;
            state.begin(inbox.table(), clock.get());
            state.filterBy(inbox.groups());
            inbox.drain(paths);
            if (paths.takeChanged() || filter.nextUpdate().compareTo(state.now()) <= 0) {
                filter.update(state.links(), state.now());
            }
            inbox.takeFrames(captured::relay);
            if ((ready & FRAMES) != 0) {
                capture();
            }
            if ((ready & PACKETS) != 0) {
                receive();
            }
            paths.tick();
            finish();
            failures = 0;
            if (ready == PACKETS && pending == 0 && state.hasManyIdlePaths()) {
                LockSupport.parkNanos(IDLE_PAUSE.toNanos());
            }
            return true;
        } catch (NetlinkClosedException e) {
            return false;
        } catch (NetlinkException e) {
            if (failures == 0) {
                LOG.warn("Sleeve continues after an error: {}", e.getMessage());
            }
            if (++failures >= LASTING_FAILURES) {
                LockSupport.parkNanos(FAILURE_PAUSE.toNanos());
            }
        } catch (RuntimeException e) {
            LOG.error("Sleeve continues after an internal error", e);
            // Waiting frames are in memory that the next batch overwrites.
            delivery.flush();
        }
        return true;
    }

    private void capture() throws NetlinkException {
        sockets.frames().receive(frames);
        pending |= frames.count() == BATCH ? FRAMES : 0;
        captured.accept(frames);
    }

    private void receive() throws NetlinkException {
        sockets.packets().receive(packets);
        pending |= packets.count() >= BATCH ? PACKETS : 0;
        arrived.accept(packets);
        delivery.flush();
    }

    /** Sends all packets, and those that paths send in reply to refused ones. */
    private void finish() throws NetlinkException {
        for (int round = 0; round < MAX_ROUNDS && !outbox.isEmpty(); round++) {
            outbox.flush();
            for (SleeveLink link : packetSender.takeRefused()) {
                paths.tooBig(
                        link, sockets.packets().pathMtu(link.view().remote().host()));
            }
        }
        if (state.now().compareTo(nextStatistics) >= 0) {
            nextStatistics = state.now().plus(STATISTICS);
            state.counts().total(SleeveDrop.PACKET_NOT_KEPT, sockets.packets().drops() + packets.truncated());
            state.counts().total(SleeveDrop.FRAME_OVERRUN, sockets.frames().drops() + frames.truncated());
            state.counts().total(SleeveDrop.UNDESCRIBED, sockets.frames().refused());
            state.counts().total(SleeveDrop.QUEUE_FULL, inbox.refused());
        }
        state.counts().publish(state.now().toSeconds());
    }

    /** The longest time to wait, rounded up so that the next task is due when it ends. */
    private int millis() {
        Duration until = Comparators.min(paths.nextTick(), Comparators.min(filter.nextUpdate(), nextStatistics))
                .minus(state.now());
        return until.isNegative() ? 0 : Math.toIntExact(until.plusNanos(999_999).toMillis());
    }
}
