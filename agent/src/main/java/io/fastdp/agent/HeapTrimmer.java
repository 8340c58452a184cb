package io.fastdp.agent;

import io.fastdp.base.concurrent.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Keeps the heap close to the size of the live data, by requesting full collections. The serial collector starts one
 * only when the heap has reached its maximum size. Until then, it grows the heap for each object that it promotes, and
 * never shrinks it. Confined to one thread.
 *
 * <p>A full collection pauses all threads, so there is none while the heap keeps its size.
 */
final class HeapTrimmer {
    private static final Duration TRIM_INTERVAL = Duration.ofSeconds(30);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration BURST_INTERVAL = Duration.ofMillis(200);

    /** The heap of a small cluster's agent. Growth counts from this size at least. */
    private static final long SMALL_HEAP_BYTES = 16 << 20;

    private static final long TOLERANCE_BYTES = 8 << 20;

    private final LongSupplier heapBytes;
    private final Runnable collect;

    /** The smallest size since the last collection. */
    private long trimmedBytes = SMALL_HEAP_BYTES;

    /** Whether {@link #limitGrowth} has collected since the last {@link #trim}. */
    private boolean isInBurst;

    private boolean grewBefore;

    HeapTrimmer(LongSupplier heapBytes, Runnable collect) {
        this.heapBytes = heapBytes;
        this.collect = collect;
    }

    static HeapTrimmer ofProcess() {
        return new HeapTrimmer(Runtime.getRuntime()::totalMemory, System::gc);
    }

    /** Trims the heap on the calling thread until the future completes, and returns its value. */
    <T> T trimUntil(Future<T> end) throws ExecutionException, InterruptedException {
        Duration lastTrim = MonotonicTime.now();
        while (true) {
            try {
                return end.get((isInBurst ? BURST_INTERVAL : IDLE_INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (MonotonicTime.now().minus(lastTrim).compareTo(TRIM_INTERVAL) < 0) {
                    limitGrowth();
                } else {
                    trim();
                    lastTrim = MonotonicTime.now();
                }
            }
        }
    }

    /** Collects during a burst of work, whenever the heap has grown by two fifths. */
    void limitGrowth() {
        if (growth() > Math.max(TOLERANCE_BYTES, trimmedBytes * 2 / 5)) {
            isInBurst = true;
            collect();
        }
    }

    /** Collects after a smaller growth too, and once more at the next call, because a burst may not have ended yet. */
    void trim() {
        boolean grew = growth() > Math.min(TOLERANCE_BYTES, trimmedBytes / 5) || isInBurst;
        if (grew || grewBefore) {
            collect();
        }
        grewBefore = grew;
        isInBurst = false;
    }

    /** The JVM also collects the whole heap when it unloads compiled code. Growth counts from the size after that. */
    private long growth() {
        long size = heapBytes.getAsLong();
        trimmedBytes = Math.clamp(size, SMALL_HEAP_BYTES, trimmedBytes);
        return size - trimmedBytes;
    }

    private void collect() {
        collect.run();
        trimmedBytes = Math.max(heapBytes.getAsLong(), SMALL_HEAP_BYTES);
    }
}
