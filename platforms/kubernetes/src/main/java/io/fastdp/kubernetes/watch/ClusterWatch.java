package io.fastdp.kubernetes.watch;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.kubernetes.api.ApiServerClient;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/**
 * Lists and watches Kubernetes objects and reports them to listeners until it is closed. It caches only their names,
 * uids and resource versions. Thread-safe; all work and all listener calls run on one thread.
 */
public final class ClusterWatch implements Closeable {
    private final ApiServerClient api;
    private final Limits limits;
    private final ScheduledExecutorService thread;
    /** Confined to the thread. */
    private final List<ResourceWatch> watches = new ArrayList<>();

    /** Sends no request until {@link #watch}. */
    public ClusterWatch(ApiServerClient api) {
        this(api, Limits.DEFAULT, thread());
    }

    private static ScheduledExecutorService thread() {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1, Threads.named("fastdp-watch"));
        executor.setRemoveOnCancelPolicy(true);
        return executor;
    }

    /**
     * Creates a watch with other limits and another executor, for tests.
     *
     * @param thread a single-threaded executor that this watch owns and shuts down
     */
    public ClusterWatch(ApiServerClient api, Limits limits, ScheduledExecutorService thread) {
        this.api = api;
        this.limits = limits;
        this.thread = thread;
    }

    /** Reports all objects of a resource to a listener, and then their changes. */
    public void watch(WatchedResource resource, WatchListener listener) {
        thread.execute(() -> {
            ResourceWatch started = new ResourceWatch(api, thread, limits, resource, listener);
            watches.add(started);
            started.begin();
        });
    }

    @Override
    public void close() {
        if (!thread.isShutdown()) {
            thread.execute(() -> watches.forEach(ResourceWatch::close));
            thread.shutdown();
        }
    }

    /**
     * Timeouts and size limits of list and watch requests.
     *
     * @param timeout the timeout for a response to start, or to deliver more data
     * @param watchTime the longest duration of one watch request, after which another server may take over
     * @param pageSize the page size of list requests
     * @param maxObjectSize the maximum size of an object in bytes
     */
    public record Limits(Duration timeout, Duration watchTime, int pageSize, int maxObjectSize) {
        /** Suitable for a cluster of any size; etcd stores no object as large as this limit. */
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(30), Duration.ofMinutes(5), 500, 4 << 20);
    }
}
