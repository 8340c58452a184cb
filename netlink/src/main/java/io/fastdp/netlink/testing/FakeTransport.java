package io.fastdp.netlink.testing;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkOption;
import io.fastdp.netlink.NetlinkTransport;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the netlink sockets of a fake kernel in tests. It implements the receiving side: a bounded queue of
 * datagrams that overflows as a real socket's does. Thread-safe: its monitor guards all fields.
 */
abstract class FakeTransport implements NetlinkTransport {
    private record Queued(ByteBuffer datagram, boolean partOfDump, boolean truncated) {}

    private static final Duration LONGEST = Duration.ofDays(1);

    private final int portId;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private final Set<Integer> groups = new HashSet<>();
    private final Set<NetlinkOption> options = EnumSet.noneOf(NetlinkOption.class);
    private int budget = Integer.MAX_VALUE;
    private boolean overrun;
    /**
     * Set by an overrun until the queue has been read empty: messages are dropped meanwhile, without a further error.
     */
    private boolean congested;

    private boolean woken;
    private boolean closed;

    FakeTransport(int portId) {
        this.portId = portId;
    }

    @Override
    public int portId() {
        return portId;
    }

    /** Queues a datagram; false if it was lost because the queue is full or the socket closed. */
    synchronized boolean deliver(ByteBuffer datagram, boolean partOfDump, boolean truncated) {
        if (closed) {
            return false;
        }
        if (congested || queue.size() >= budget) {
            lose();
            return false;
        }
        queue.add(new Queued(copy(datagram), partOfDump, truncated));
        notifyAll();
        return true;
    }

    /** Drops a message, as the kernel does if the queue is full. */
    synchronized void lose() {
        if (!congested && !options.contains(NetlinkOption.NO_ENOBUFS)) {
            overrun = true;
            congested = !queue.isEmpty();
        }
        notifyAll();
    }

    synchronized boolean isInGroup(int group) {
        return groups.contains(group);
    }

    /** Whether a dump has been sent that was not read to its end. */
    synchronized boolean isDumping() {
        return queue.stream().anyMatch(Queued::partOfDump);
    }

    synchronized void setBudget(int datagrams) {
        budget = datagrams;
    }

    /** A copy in native byte order. */
    static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining())
                .put(bytes.duplicate())
                .flip()
                .order(ByteOrder.nativeOrder());
    }

    @Override
    public synchronized Optional<ByteBuffer> receive(Duration timeout) throws NetlinkException {
        String operation = "receive from netlink";
        try {
            long left = timeout.compareTo(LONGEST) > 0 ? LONGEST.toNanos() : timeout.toNanos();
            long deadline = System.nanoTime() + left;
            while (!closed && !overrun && !woken && queue.isEmpty() && left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
                left = deadline - System.nanoTime();
            }
            return Optional.ofNullable(taken(operation));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NetlinkException(operation, Errno.EINTR, e);
        }
    }

    private @Nullable ByteBuffer taken(String operation) throws NetlinkException {
        if (closed) {
            throw new NetlinkClosedException(operation);
        }
        if (overrun) {
            // Reported once, before the queued messages.
            overrun = false;
            throw new NetlinkException(operation, Errno.ENOBUFS);
        }
        Queued next = queue.poll();
        congested &= !queue.isEmpty();
        if (next == null) {
            woken = false;
            return null;
        }
        if (next.truncated()) {
            throw new NetlinkException(operation + ": datagram longer than the buffer", Errno.EMSGSIZE);
        }
        return next.datagram();
    }

    @Override
    public void joinGroup(int group) throws NetlinkException {
        change("join multicast group " + group, () -> groups.add(group));
    }

    @Override
    public void setOption(NetlinkOption option, boolean enabled) throws NetlinkException {
        change("set netlink option " + option, () -> {
            if (enabled) {
                options.add(option);
            } else {
                options.remove(option);
            }
        });
    }

    @Override
    public int setReceiveBuffer(int bytes) throws NetlinkException {
        change("set receive buffer", () -> {});
        return bytes;
    }

    /** Fails if the socket is closed. */
    synchronized void change(String operation, Runnable change) throws NetlinkException {
        if (closed) {
            throw new NetlinkClosedException(operation);
        }
        change.run();
    }

    @Override
    public synchronized void wake() {
        woken = true;
        notifyAll();
    }

    @Override
    public void close() {
        // Not a synchronized method: an override takes the lock of its kernel first.
        synchronized (this) {
            closed = true;
            queue.clear();
            notifyAll();
        }
    }
}
