package io.fastdp.controller.datapath.openvswitch;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.RateLimiter;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.MissedFrame;
import io.fastdp.netlink.MacAddress;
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

    /** Limits the number of counted senders if the counts are not collected. */
    private static final int MAX_SENDERS = 20_000;

    private final UpcallSocket socket;
    private final DatapathIndex datapath;
    private final EventSink events;
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong misses = new AtomicLong();
    private final Multiset<MacAddress> senders = HashMultiset.create();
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

    /** Returns the source address of each miss that did not come from a tunnel, since the last call. */
    Multiset<MacAddress> takeSenders() {
        synchronized (senders) {
            Multiset<MacAddress> taken = HashMultiset.create(senders);
            senders.clear();
            return taken;
        }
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
        MissedFrame.of(upcall.key(), frame).ifPresent(missed -> {
            if (upcall.key().tunnel().isEmpty()) {
                synchronized (senders) {
                    if (senders.size() < MAX_SENDERS) {
                        senders.add(missed.source());
                    }
                }
            }
            events.post(new AgentEvent.FrameMissed(missed));
        });
    }

    @Override
    public void close() {
        socket.close();
    }
}
