package io.fastdp.agent;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Returns memory to the operating system after a burst of work, such as a start in a large cluster, has grown the heap.
 * The serial collector shrinks the heap only in a full collection, which an idle agent may not need for days. Confined
 * to one thread.
 *
 * <p>A full collection pauses all threads, so there is none while the heap is small or keeps its size. During a
 * burst, the {@link HeapHeadroom} is wide, so that the collector needs fewer of them.
 */
final class HeapTrimmer {
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** The start in a large cluster is the longest burst, so it is looked for this often until the first check. */
    private static final Duration START_INTERVAL = Duration.ofSeconds(2);

    /** A heap of this size is not worth a collection. */
    static final long SMALL_HEAP_BYTES = 32 << 20;

    /** Nor is growth by this much. */
    static final long TOLERANCE_BYTES = 8 << 20;

    private final LongSupplier heapBytes;
    private final Runnable collect;
    private final Consumer<Boolean> setWideHeadroom;

    /** The smallest size since the last collection. */
    private long trimmedBytes;

    private boolean grewBefore;

    HeapTrimmer(LongSupplier heapBytes, Runnable collect, Consumer<Boolean> setWideHeadroom) {
        this.heapBytes = heapBytes;
        this.collect = collect;
        this.setWideHeadroom = setWideHeadroom;
    }

    static HeapTrimmer ofProcess() {
        return new HeapTrimmer(Runtime.getRuntime()::totalMemory, System::gc, new HeapHeadroom()::setWide);
    }

    /** Trims the heap on the calling thread until the future completes, and returns its value. */
    <T> T trimUntil(Future<T> end) throws ExecutionException, InterruptedException {
        long startChecks = INTERVAL.dividedBy(START_INTERVAL);
        for (long round = 1; ; round++) {
            try {
                return end.get((round <= startChecks ? START_INTERVAL : INTERVAL).toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (round < startChecks) {
                    checkStart();
                } else {
                    check();
                }
            }
        }
    }

    /** Widens the headroom until the next {@link #check}, once the heap is no longer small. */
    void checkStart() {
        if (heapBytes.getAsLong() > SMALL_HEAP_BYTES) {
            grewBefore = true;
            setWideHeadroom.accept(true);
        }
    }

    /** Collects if the heap has grown, and once more at the next call, because the burst may not have ended yet. */
    void check() {
        boolean grew = heapBytes.getAsLong() > Math.max(trimmedBytes, SMALL_HEAP_BYTES) + TOLERANCE_BYTES;
        boolean collected = grew || grewBefore;
        if (collected) {
            setWideHeadroom.accept(false);
            collect.run();
            setWideHeadroom.accept(grew);
        }
        grewBefore = grew;
        // The collector also shrinks the heap by itself; growth counts from there.
        long size = heapBytes.getAsLong();
        trimmedBytes = collected ? size : Math.min(trimmedBytes, size);
    }
}
