package io.fastdp.diagnostics.doctor.reading;

import java.time.Duration;

/**
 * The host's CPU load during one run of {@code fastdp doctor}, and its effect on the agent. Immutable.
 *
 * @param idle the fraction of CPU time that was idle or spent only on starting fastdp processes
 * @param stolen the fraction of CPU time that the hypervisor gave to other virtual machines
 * @param late whether any of the doctor's reads timed out
 * @param ran the CPU time of the agent's threads
 * @param waited the total time that the agent's threads waited for a CPU
 * @param throttled whether a cgroup quota has ever throttled the agent
 */
public record CpuLoad(double idle, double stolen, boolean late, Duration ran, Duration waited, boolean throttled) {
    /** A total wait up to this long is ignored. */
    private static final Duration NEGLIGIBLE_WAIT = Duration.ofMillis(300);
    /** The agent is slow if its wait time exceeds its CPU time by this factor. */
    private static final int WAIT_FACTOR = 2;

    /** The CPUs are not overloaded if at least this fraction of their time is idle. */
    private static final double MIN_IDLE = 0.3;

    /** Whether the CPUs are almost fully used, and this slows down the agent or the doctor. */
    public boolean isOverload() {
        return idle < MIN_IDLE && (late || isAgentSlow());
    }

    /** Returns a copy with another idle fraction. */
    CpuLoad withIdle(double share) {
        return new CpuLoad(share, stolen, late, ran, waited, throttled);
    }

    /** Whether the agent spends most of its runnable time waiting for a CPU. */
    public boolean isAgentSlow() {
        return waited.compareTo(NEGLIGIBLE_WAIT) > 0 && waited.compareTo(ran.multipliedBy(WAIT_FACTOR)) > 0;
    }
}
