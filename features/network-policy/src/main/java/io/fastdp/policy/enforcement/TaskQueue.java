package io.fastdp.policy.enforcement;

import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftEvent;
import io.fastdp.netlink.nft.NftEvents;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The task queue of the policy enforcement thread. The thread waits here for both tasks and nftables change
 * notifications. Any thread may add tasks; only the enforcement thread takes them and waits.
 */
final class TaskQueue implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(TaskQueue.class);

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final Optional<NftEvents> notifications;
    private volatile Optional<Thread> owner = Optional.empty();
    private volatile boolean isClosed;

    private TaskQueue(Optional<NftEvents> notifications) {
        this.notifications = notifications;
    }

    /** Opens the queue, without notifications if the kernel does not support them. It then has no nftables either. */
    static TaskQueue open(NetlinkKernel kernel) {
        try {
            return new TaskQueue(Optional.of(NftEvents.open(kernel)));
        } catch (NetlinkException e) {
            LOG.debug("Cannot subscribe to nftables notifications: {}", e.getMessage());
            return new TaskQueue(Optional.empty());
        }
    }

    void put(Runnable task) {
        tasks.add(task);
        if (asleep.getAndSet(false)) {
            wake();
        }
    }

    private void wake() {
        notifications.ifPresent(NftEvents::wake);
        owner.ifPresent(LockSupport::unpark);
    }

    /** The next task, if any. */
    Optional<Runnable> next() {
        return Optional.ofNullable(tasks.poll());
    }

    /** Waits for a task or a notification, with a timeout. */
    List<NftEvent> await(Duration timeout) {
        owner = Optional.of(Thread.currentThread());
        asleep.set(true);
        boolean isIdle = tasks.isEmpty() && !isClosed;
        try {
            if (notifications.isPresent()) {
                return notifications.get().receive(isIdle ? timeout : Duration.ZERO);
            }
            if (isIdle) {
                LockSupport.parkNanos(this, timeout.toNanos());
            }
            return List.of();
        } catch (NetlinkClosedException e) {
            return List.of();
        } catch (NetlinkException e) {
            LOG.warn("Lost nftables notifications: {}", e.getMessage());
            LockSupport.parkNanos(this, timeout.toNanos());
            return List.of(new NftEvent.EventsLost());
        } finally {
            asleep.set(false);
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() {
        isClosed = true;
        notifications.ifPresent(NftEvents::close);
        wake();
    }
}
