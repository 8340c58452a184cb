package io.fastdp.mesh.connection;

import java.time.Duration;
import java.time.Instant;

/**
 * Runs tasks and timers on the mesh loop, the single thread that accesses the mesh's state, and provides that loop's
 * clock. In production the loop is a netty event loop; in tests it is a queue with a virtual clock. Thread-safe.
 */
public interface MeshScheduler {
    /** Runs the task on the loop after what is queued already. Never runs it at once. */
    void execute(Runnable task);

    /** Runs the task on the loop when the delay has passed. */
    Timer schedule(Duration delay, Runnable task);

    /** Whether the caller is on the loop. */
    boolean inLoop();

    /** Monotonic time since the loop began; all intervals are measured with it. */
    Duration uptime();

    /** Wall-clock time, for people to read and to align periodic messages with those of other peers. */
    Instant now();

    /** A scheduled task. */
    interface Timer {
        /** The task will not run, unless it runs already. Idempotent; on the loop it is exact. */
        void cancel();
    }
}
