package io.fastdp.kubernetes;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** A virtual clock that advances only when a thread sleeps; the real sleep is a thousand times shorter. Thread-safe. */
final class VirtualTiming implements Timing {
    private final Random random = new Random(1);
    private final List<Duration> pauses = new ArrayList<>();
    private Duration now = Duration.ZERO;

    @Override
    public synchronized Duration now() {
        return now;
    }

    @Override
    public Instant instant() {
        return Instant.EPOCH.plus(now());
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        synchronized (this) {
            pauses.add(time);
            now = now.plus(time);
        }
        TimeUnit.MICROSECONDS.sleep(Math.max(1000, time.toMillis())); // lets other threads run
    }

    @Override
    public synchronized double random() {
        return random.nextDouble();
    }

    synchronized List<Duration> pauses() {
        return List.copyOf(pauses);
    }
}
