package io.fastdp.controller.datapath.openvswitch;

import com.google.common.util.concurrent.RateLimiter;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.MissedFrame;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.Upcall;
import io.fastdp.odp.UpcallSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads the openvswitch datapath's upcalls (frames that the kernel passes to user space) and posts them as events to
 * the agent's main loop. Runs on its own thread until the socket is closed.
 */
final class UpcallReader implements AutoCloseable {
    private static final Duration IDLE = Duration.ofHours(1);

    /**
     * The rate limit in upcalls per second; a burst may use the unused quota of the previous second. Any host of the
     * underlay can send tunnel packets that miss, and the kernel drops what overflows the socket's buffer at a fraction
     * of the cost of reading it.
     */
    private static final double MAX_RATE = 5_000;

    private final UpcallSocket socket;
    private final DatapathIndex datapath;
    private final EventSink events;
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong misses = new AtomicLong();
    private final RateLimiter limiter = RateLimiter.create(MAX_RATE);
    private final Thread thread;

    /** A reader that has not started; it owns the socket. */
    UpcallReader(String threadName, UpcallSocket socket, DatapathIndex datapath, EventSink events) {
        this.thread = Threads.of(threadName, this::run);
        this.socket = socket;
        this.datapath = datapath;
        this.events = events;
    }

    /** Starts the thread. */
    void start() {
        thread.start();
    }

    /** Packets that the kernel passed up. */
    long received() {
        return received.get();
    }

    /** Received packets that matched no flow. */
    long misses() {
        return misses.get();
    }

    /** Upcalls that could not be decoded. */
    long malformed() {
        return socket.malformed();
    }

    private void run() {
        ReceiveLoop.run("Reading upcalls", NetlinkClosedException.class, () -> {
            List<Upcall> upcalls = socket.receive(IDLE);
            upcalls.forEach(this::post);
            limiter.acquire(Math.max(upcalls.size(), 1));
        });
    }

    private void post(Upcall upcall) {
        if (!upcall.datapath().equals(datapath)) {
            return;
        }
        received.incrementAndGet();
        if (upcall.type() == Upcall.Type.MISS) {
            misses.incrementAndGet();
        }
        ByteBuffer packet = upcall.packet();
        byte[] frame = new byte[packet.remaining()];
        packet.get(frame);
        MissedFrame.of(upcall.key(), frame).ifPresent(missed -> events.post(new AgentEvent.FrameMissed(missed)));
    }

    @Override
    public void close() {
        socket.close();
    }
}
