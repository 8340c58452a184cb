package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableSet;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;

/**
 * Passes work from other threads to the event loop of sleeve, the user-space UDP overlay. It queues commands that
 * concern connections, and Ethernet frames that sleeve is to relay. It also holds the latest forwarding table and
 * multicast filter. Thread-safe.
 */
final class SleeveInbox {
    /** The maximum number of queued peer messages, which bounds their memory. */
    private static final int MAX_MESSAGES = 4096;

    /** The maximum number of queued frames, about 3 MB at full Ethernet size. */
    private static final int MAX_FRAMES = 2048;

    /** A frame of another peer to be relayed over sleeve. */
    record Relayed(long source, long destination, ByteBuffer frame) {}

    private final Queue<Consumer<SleevePaths>> commands = new ConcurrentLinkedQueue<>();
    private final Queue<Relayed> frames = new LinkedBlockingQueue<>(MAX_FRAMES);
    private final AtomicInteger messages = new AtomicInteger();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicBoolean awake = new AtomicBoolean();
    private final Runnable wake;
    private volatile ForwardingTable table;
    private volatile GroupFilter groups = GroupFilter.NONE;

    /** @param wake ends the thread's wait */
    SleeveInbox(ForwardingTable table, Runnable wake) {
        this.table = table;
        this.wake = wake;
    }

    void add(Consumer<SleevePaths> command) {
        commands.add(command);
        wake();
    }

    /** Adds a command for a peer's message, unless too many wait. */
    void addMessage(Consumer<SleevePaths> command) {
        if (messages.incrementAndGet() > MAX_MESSAGES) {
            messages.decrementAndGet();
            refused.incrementAndGet();
            return;
        }
        add(paths -> {
            messages.decrementAndGet();
            command.accept(paths);
        });
    }

    /** Adds a frame, unless too many wait. */
    void add(Relayed frame) {
        if (frames.offer(frame)) {
            wake();
        } else {
            refused.incrementAndGet();
        }
    }

    /** Takes the frames that wait, after {@link #drain}; later ones wake the thread again. */
    void takeFrames(Consumer<Relayed> sender) {
        for (int waiting = frames.size(); waiting > 0; waiting--) {
            sender.accept(frames.remove());
        }
    }

    private void wake() {
        if (!awake.getAndSet(true)) {
            wake.run();
        }
    }

    synchronized void changeTable(UnaryOperator<ForwardingTable> change) {
        table = change.apply(table);
    }

    synchronized void filterGroups(Map<PeerName, ImmutableSet<MacAddress>> wanted, LongPredicate filterable) {
        groups = groups.next(wanted, filterable);
    }

    GroupFilter groups() {
        return groups;
    }

    ForwardingTable table() {
        return table;
    }

    /** Messages that were dropped since the start. */
    long refused() {
        return refused.get();
    }

    /** Empties the inbox; to be called by the sleeve thread. */
    void drain(SleevePaths paths) {
        awake.set(false);
        for (Consumer<SleevePaths> next = commands.poll(); next != null; next = commands.poll()) {
            next.accept(paths);
        }
    }
}
