package io.fastdp.tests.bench.scale;

import io.fastdp.mesh.connection.MeshScheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The simulated peers' event loop with the clock of one peer. As in a real agent, the seconds of its uptime begin with
 * those of its wall clock.
 */
final class PeerClock implements MeshScheduler {
    private final MeshScheduler loop;
    private final Duration error;
    private final Instant origin;

    /** @param error how far this peer's wall clock is ahead of the real agent's */
    PeerClock(MeshScheduler loop, Duration error) {
        this.loop = loop;
        this.error = error;
        this.origin = now().truncatedTo(ChronoUnit.SECONDS);
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        return loop.schedule(delay, task);
    }

    @Override
    public boolean inLoop() {
        return loop.inLoop();
    }

    @Override
    public Duration uptime() {
        return Duration.between(origin, now());
    }

    @Override
    public Instant now() {
        return loop.now().plus(error);
    }
}
