package io.fastdp.diagnostics.verify;

import java.io.IOException;
import java.net.InetAddress;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One endpoint's part in measuring loss: it sends numbered probes to the others, and counts theirs. No probe is answered, so
 * each direction is measured on its own. Thread-safe.
 */
final class LossProbes {
    /** The packet size. Every path carries it, and a bad cable damages it more often than a minimal packet. */
    static final int SIZE = 500;

    /** All probes to one endpoint fit into its socket's buffer, unless there are more than 30 nodes. */
    private static final int BUDGET = 1500;

    private static final int MIN_PER_TARGET = 50;
    private static final int MAX_PER_TARGET = 400;
    private static final int MAX_SENDERS = 1000;
    private static final int PER_MILLISECOND = 2;

    /** A probe counts as lost once none has arrived for this time. */
    private static final long QUIET_MILLIS = 1000;

    private final Map<InetAddress, BitSet> arrived = new HashMap<>();

    interface Sender {
        void send(InetAddress target, int number) throws IOException;
    }

    /** Returns how many probes each endpoint sends to each of this many. */
    static int perTarget(int targets) {
        return Math.clamp(BUDGET / targets, MIN_PER_TARGET, MAX_PER_TARGET);
    }

    /** Sends at a rate that fills no queue. */
    static void send(List<InetAddress> targets, Sender sender) throws IOException, InterruptedException {
        int sent = 0;
        for (int number = 0; number < perTarget(targets.size()); number++) {
            for (InetAddress target : targets) {
                sender.send(target, number);
                if (++sent % PER_MILLISECOND == 0) {
                    Thread.sleep(1);
                }
            }
        }
    }

    synchronized void onProbe(InetAddress sender, int number) {
        if (number >= 0 && number < MAX_PER_TARGET && arrived.size() < MAX_SENDERS) {
            arrived.computeIfAbsent(sender, any -> new BitSet()).set(number);
        }
    }

    /** Waits for probes that are still under way, and returns how many have come from each sender. */
    List<Integer> awaitCounts(List<InetAddress> senders) throws InterruptedException {
        List<Integer> before = List.of();
        List<Integer> counts = counts(senders);
        while (!counts.equals(before) && Collections.min(counts) < perTarget(senders.size())) {
            Thread.sleep(QUIET_MILLIS);
            before = counts;
            counts = counts(senders);
        }
        return counts;
    }

    private synchronized List<Integer> counts(List<InetAddress> senders) {
        return senders.stream()
                .map(sender -> arrived.getOrDefault(sender, new BitSet()).cardinality())
                .toList();
    }
}
