package io.fastdp.diagnostics.verify;

import io.fastdp.diagnostics.verify.ReachabilityMatrix.Path;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Measures reachability, round-trip time and path MTU from this node to the test endpoints that {@code fastdp verify}
 * has created on other nodes. One thread calls {@link #run}, which sends the probes; another may pass the replies to
 * {@link #onReply}.
 */
final class PathProber {
    /** The size of the smallest probe packet in bytes, which leaves room for IPv6 headers. */
    static final int MIN_PROBE_SIZE = 72;

    private static final Duration ROUND_TIMEOUT = Duration.ofMillis(100);
    /** Enough rounds for all nodes to learn of a new endpoint. */
    private static final int FIRST_ROUNDS = 50;

    private static final int MORE_ROUNDS = 3;
    private static final int ROUNDS_FOR_SIZE = 3;
    /** Common path MTUs, tried where packets of the endpoint's own MTU do not pass. */
    private static final int[] SIZES = {8950, 1450, 1400, 1376, 1280, 1000, 576};

    private final Sender sender;
    private final Duration roundTimeout;
    private final long[] bestNanos;
    private final int[] largest;
    private int replies;
    private int expected;

    /** Sends probes of a given size, which the target echoes. */
    interface Sender {
        void send(int target, int size) throws IOException;

        /** The path MTU that the kernel has learned for a target. */
        int pathMtu(int target) throws IOException;
    }

    PathProber(int targets, Sender sender) {
        this(targets, sender, ROUND_TIMEOUT);
    }

    PathProber(int targets, Sender sender, Duration roundTimeout) {
        this.sender = sender;
        this.roundTimeout = roundTimeout;
        this.bestNanos = new long[targets];
        this.largest = new int[targets];
    }

    /** Records an echoed probe. */
    synchronized void onReply(int target, int size, long nanos) {
        if (target < 0 || target >= largest.length || size < MIN_PROBE_SIZE) {
            return;
        }
        if (size == MIN_PROBE_SIZE && (bestNanos[target] == 0 || nanos < bestNanos[target])) {
            bestNanos[target] = Math.max(nanos, 1);
        }
        largest[target] = Math.max(largest[target], size);
        replies++;
        notifyAll();
    }

    /**
     * Probes all targets.
     *
     * @param mtu the MTU of this endpoint's interface, which is the largest size tried
     */
    List<Path> run(int mtu) throws IOException, InterruptedException {
        Size small = target -> MIN_PROBE_SIZE;
        for (int round = 0; round < FIRST_ROUNDS && send(small, target -> size(target) == 0); round++) {
            await();
        }
        for (int round = 0; round < MORE_ROUNDS; round++) {
            send(small, target -> size(target) > 0);
            await();
        }
        trySize(mtu, target -> mtu);
        // If that was too large, a router may have reported the path MTU.
        trySize(mtu, sender::pathMtu);
        for (int size : SIZES) {
            trySize(mtu, target -> Math.min(size, sender.pathMtu(target)));
        }
        return results(mtu);
    }

    private interface Size {
        int to(int target) throws IOException;
    }

    /** Probes with a size those reachable targets that have not echoed a packet as large. */
    private void trySize(int mtu, Size size) throws IOException, InterruptedException {
        int[] sizes = new int[largest.length];
        for (int target = 0; target < sizes.length; target++) {
            sizes[target] = Math.min(mtu, size.to(target));
        }
        IntPredicate open = target -> size(target) > 0 && size(target) < sizes[target];
        for (int round = 0; round < ROUNDS_FOR_SIZE && send(target -> sizes[target], open); round++) {
            await();
        }
    }

    /** Sends a probe to each wanted target, and returns whether there was any. */
    private boolean send(Size size, IntPredicate wanted) throws IOException {
        int[] targets = IntStream.range(0, largest.length).filter(wanted).toArray();
        synchronized (this) {
            replies = 0;
            expected = targets.length;
        }
        for (int target : targets) {
            sender.send(target, size.to(target));
        }
        return targets.length > 0;
    }

    /** Waits until all probes of this round are echoed, or the round times out. */
    private synchronized void await() throws InterruptedException {
        long end = System.nanoTime() + roundTimeout.toNanos();
        long left = roundTimeout.toNanos();
        while (replies < expected && left > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
            left = end - System.nanoTime();
        }
    }

    private synchronized int size(int target) {
        return largest[target];
    }

    private synchronized List<Path> results(int mtu) throws IOException {
        List<Path> results = new ArrayList<>();
        for (int target = 0; target < largest.length; target++) {
            int micros = (int) Math.min(bestNanos[target] / 1000, Integer.MAX_VALUE);
            results.add(new Path(micros, largest[target], Math.min(mtu, sender.pathMtu(target))));
        }
        return results;
    }
}
