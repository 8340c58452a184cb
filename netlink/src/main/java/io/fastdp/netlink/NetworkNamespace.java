package io.fastdp.netlink;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A handle to a Linux network namespace, which can run code inside that namespace. It holds a file descriptor, and so
 * keeps the namespace alive until it is closed. Thread-safe.
 *
 * <p>The code runs on platform threads that are used for nothing else, because entering a namespace affects a whole
 * operating system thread.
 *
 * <p>Two handles refer to {@linkplain Identity the same namespace} if their files have the same device and inode
 * numbers, whatever paths they were opened by.
 */
public final class NetworkNamespace implements Closeable {
    /** From {@code linux/nsfs.h}: returns the {@code CLONE_NEW*} flag of a namespace's kind; since 4.11. */
    private static final long NS_GET_NSTYPE = 0xb703;

    private static final int STAT_BYTES = 144;
    private static final int ST_INO = 8;
    private static final int IDLE_SECONDS = 5;

    /** Threads for work inside namespaces only. */
    private static final Executor THREADS = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), work -> {
                Thread thread = new Thread(work, "fastdp-namespace");
                thread.setDaemon(true);
                return thread;
            });

    private static final ThreadLocal<Boolean> BETWEEN_BATCHED_CALLS = ThreadLocal.withInitial(() -> false);

    private static final String SELF = "/proc/thread-self/ns/net";

    // With its first socket, the JDK opens another one that it never closes. That would keep a namespace alive.
    static {
        try {
            DatagramChannel.open().close();
        } catch (IOException _) {
            // Namespaces do not need this socket, and any caller that opens one gets the same error.
        }
    }

    private final AtomicInteger descriptor;
    private final String name;
    private final Identity identity;

    /**
     * The identity of a namespace while it exists (device and inode of its file). Immutable.
     *
     * @param device {@code st_dev} of {@code fstat(2)}
     * @param inode {@code st_ino}
     */
    public record Identity(long device, long inode) {}

    private NetworkNamespace(int fd, String name) throws NetlinkException {
        this.descriptor = new AtomicInteger(fd);
        this.name = name;
        try {
            this.identity = identify(fd, name);
        } catch (NetlinkException e) {
            LibC.close(fd);
            throw e;
        }
    }

    private static Identity identify(int fd, String name) throws NetlinkException {
        ByteBuffer stat = LibC.allocate(STAT_BYTES);
        LibC.checked("stat network namespace " + name, LibC.fstat(fd, stat));
        return new Identity(stat.getLong(0), stat.getLong(ST_INO));
    }

    /** Opens the file of a namespace: {@code /proc/<id>/ns/net} or a mount such as {@code /run/netns/<name>}. */
    public static NetworkNamespace ofPath(Path path) throws NetlinkException {
        String name = path.toString();
        NetworkNamespace opened = new NetworkNamespace(open(name), name);
        int isNamespace = LibC.ioctl(opened.fd(), NS_GET_NSTYPE, LibC.allocate(Long.BYTES));
        if (isNamespace != LibC.CLONE_NEWNET) {
            opened.close();
            throw new NetlinkException("open network namespace " + name + ": not a network namespace", Errno.EINVAL);
        }
        return opened;
    }

    /** Opens the namespace that a process is in. */
    public static NetworkNamespace ofProcess(long processId) throws NetlinkException {
        return ofPath(Path.of("/proc/" + processId + "/ns/net"));
    }

    /** Opens the calling thread's own. */
    public static NetworkNamespace current() throws NetlinkException {
        return new NetworkNamespace(open(SELF), "current");
    }

    /** Creates a namespace without a path; it vanishes with its content when closed. */
    public static NetworkNamespace create() throws NetlinkException {
        try {
            return onNamespaceThread(() -> {
                LibC.checked("create network namespace", LibC.unshare(LibC.CLONE_NEWNET));
                return new NetworkNamespace(open(SELF), "anonymous");
            });
        } catch (NetlinkException e) {
            throw e;
        } catch (IOException e) {
            throw new AssertionError("nothing else is thrown", e);
        }
    }

    private static int open(String path) throws NetlinkException {
        return LibC.checked("open network namespace " + path, LibC.open(path, LibC.O_RDONLY | LibC.O_CLOEXEC));
    }

    /** Whether both are the same namespace. */
    public boolean isSameAs(NetworkNamespace other) {
        return identity.equals(other.identity);
    }

    public Identity identity() {
        return identity;
    }

    /**
     * The descriptor, for attributes such as {@code IFLA_NET_NS_FD}; valid until {@link #close}.
     *
     * @throws IllegalStateException if closed
     */
    public int fd() {
        int fd = descriptor.get();
        if (fd < 0) {
            throw new IllegalStateException("network namespace " + name + " is closed");
        }
        return fd;
    }

    /**
     * Runs {@code work} inside the namespace, on another thread, and waits for it. Sockets and files below
     * {@code /proc/sys/net} opened by it belong to the namespace and may be used anywhere afterwards.
     *
     * <p>Not interruptible: the work is short, and abandoning it would lose what it opened. An interrupt is kept for
     * the caller.
     *
     * @throws IOException what {@code work} threw, or that the namespace could not be entered
     */
    public <T> T call(Callable<T> work) throws IOException {
        int fd = fd();
        Callable<T> inside = () -> {
            LibC.checked("enter network namespace " + name, LibC.setns(fd, LibC.CLONE_NEWNET));
            return work.call();
        };
        if (!BETWEEN_BATCHED_CALLS.get()) {
            return onNamespaceThread(inside);
        }
        // A nested call must not move this thread out of the namespace in which the work runs.
        FutureTask<T> task = new FutureTask<>(inside);
        BETWEEN_BATCHED_CALLS.set(false);
        task.run();
        BETWEEN_BATCHED_CALLS.set(true);
        return resultOf(task);
    }

    /**
     * Runs work that makes many {@linkplain #call calls} on one other thread, which saves two thread switches for each.
     * Between those calls that thread may be in any namespace, so the work must open its sockets only inside them.
     *
     * @throws IOException what {@code work} threw
     */
    public static <T> T batch(Callable<T> work) throws IOException {
        return onNamespaceThread(() -> {
            BETWEEN_BATCHED_CALLS.set(true);
            try {
                return work.call();
            } finally {
                BETWEEN_BATCHED_CALLS.remove();
            }
        });
    }

    /** A kernel whose sockets open inside this namespace; usable while this object is open. */
    public NetlinkKernel kernel() {
        return protocol -> {
            try {
                return call(() -> NetlinkKernel.host().open(protocol));
            } catch (NetlinkException e) {
                throw e;
            } catch (IOException e) {
                throw new NetlinkException("open socket in network namespace " + name, Errno.EIO, e);
            }
        };
    }

    @Override
    public void close() {
        int fd = descriptor.getAndSet(-1);
        if (fd >= 0) {
            LibC.close(fd);
        }
    }

    @Override
    public String toString() {
        return name;
    }

    /** Runs work on a thread that returns to this process's own namespace afterwards, or ends. */
    private static <T> T onNamespaceThread(Callable<T> work) throws IOException {
        AtomicBoolean back = new AtomicBoolean();
        FutureTask<T> task = new FutureTask<>(() -> {
            try {
                return work.call();
            } finally {
                back.set(leave());
            }
        });
        THREADS.execute(() -> {
            task.run();
            if (!back.get()) {
                throw new IllegalStateException("thread is exiting because it cannot leave a network namespace");
            }
        });
        return resultOf(task);
    }

    @SuppressWarnings("NullAway") // Null is a result like any other where T allows it.
    private static <T> T resultOf(FutureTask<T> task) throws IOException {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } catch (ExecutionException e) {
            Throwable thrown = e.getCause();
            switch (thrown) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                default -> throw new IOException("work inside a network namespace failed: " + thrown, thrown);
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns to this process's own namespace; false if that failed. */
    private static boolean leave() {
        int own = LibC.open("/proc/self/ns/net", LibC.O_RDONLY | LibC.O_CLOEXEC);
        int left = LibC.setns(own, LibC.CLONE_NEWNET);
        LibC.close(own);
        return left == 0;
    }
}
