package io.fastdp.tests.lab.differential;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.traffic.PayloadWatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Searches all frames that the nodes send for the conversations' payload, until it has found some. */
final class WireWatch implements AutoCloseable {
    private static final byte[] MARK = "readable".getBytes(US_ASCII);
    private static final int MARK_DISTANCE = 128;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final List<PayloadWatch> watches;
    private final CompletableFuture<List<PayloadWatch.Packet>> search;
    private volatile boolean isFinished;

    WireWatch(Lab lab) {
        watches = lab.nodes().stream().map(node -> PayloadWatch.on(node, MARK)).toList();
        search = CompletableFuture.supplyAsync(this::search, task -> new Thread(task).start());
    }

    /** Writes so many marks into a payload that each of its segments has one. */
    static byte[] mark(byte[] payload) {
        for (int at = MARK.length; at + MARK.length <= payload.length; at += MARK_DISTANCE) {
            System.arraycopy(MARK, 0, payload, at, MARK.length);
        }
        return payload;
    }

    private List<PayloadWatch.Packet> search() {
        try {
            while (true) {
                boolean isLast = isFinished;
                List<PayloadWatch.Packet> found = watches.stream()
                        .flatMap(each -> each.take().stream())
                        .distinct()
                        .toList();
                if (isLast || !found.isEmpty()) {
                    return found;
                }
                Await.pause(POLL_INTERVAL);
            }
        } finally {
            watches.forEach(PayloadWatch::close);
        }
    }

    /** Ends the search, and returns the first packets whose payload was readable. */
    List<PayloadWatch.Packet> finish() {
        close();
        return search.join();
    }

    @Override
    public void close() {
        isFinished = true;
    }
}
