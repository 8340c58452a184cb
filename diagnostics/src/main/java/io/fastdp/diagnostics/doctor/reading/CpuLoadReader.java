package io.fastdp.diagnostics.doctor.reading;

import com.google.common.util.concurrent.Uninterruptibles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * Measures the CPU load and the agent's scheduling delays during one run of {@code fastdp doctor}. The measurement
 * waits for nothing that can hang, so it can explain why the doctor's other reads time out. Immutable.
 */
public final class CpuLoadReader {
    private static final Duration SAMPLE_TIME = Duration.ofMillis(500);

    /** The limits on the number of consecutive samples that must confirm an overload. */
    private static final int MIN_SAMPLES = 2;

    private static final int MAX_SAMPLES = 20;

    private final Optional<Path> process;
    private final Optional<AgentProcess> before;
    private final CpuTimes cpuTimes;

    private CpuLoadReader(Optional<Path> process, Optional<AgentProcess> before, CpuTimes cpuTimes) {
        this.process = process;
        this.before = before;
        this.cpuTimes = cpuTimes;
    }

    public static CpuLoadReader begin() {
        Optional<Path> process = AgentProcess.folder();
        return new CpuLoadReader(process, process.flatMap(AgentProcess::read), CpuTimes.read());
    }

    /**
     * Reads the agent's process, even one that started during the scan. Returns empty if there is none or it is hidden.
     */
    Optional<AgentProcess> agent() {
        return process.or(AgentProcess::folder).flatMap(AgentProcess::read);
    }

    /** Whether the agent has mostly waited for a CPU since the scan began. */
    boolean isAgentSlow() {
        return sinceBegin(false).isAgentSlow();
    }

    /** Returns the load since the scan began. If it looks like an overload, this takes up to half of the remaining time. */
    public CpuLoad end(DoctorScan scan) {
        return confirmed(sinceBegin(scan.hasTimedOut()), scan.remaining(), CpuLoadReader::idleWithoutStarts);
    }

    /**
     * Samples the idle fraction until the overload ends or has lasted long enough. A burst of a few seconds is not an
     * overload: a container's start causes one, and so does the doctor of another node that shares these CPUs.
     */
    static CpuLoad confirmed(CpuLoad suspected, Duration remaining, DoubleSupplier idle) {
        int samples = Math.clamp(remaining.dividedBy(2).dividedBy(SAMPLE_TIME), MIN_SAMPLES, MAX_SAMPLES);
        CpuLoad load = suspected;
        for (int sample = 0; sample < samples && load.isOverload(); sample++) {
            load = load.withIdle(idle.getAsDouble());
        }
        return load;
    }

    private CpuLoad sinceBegin(boolean late) {
        Optional<AgentProcess> after = before.flatMap(agent -> agent());
        CpuTimes.Shares shares = CpuTimes.read().since(cpuTimes);
        return new CpuLoad(
                shares.idle(),
                shares.stolen(),
                late,
                after.map(agent -> agent.ranSince(before.get())).orElse(Duration.ZERO),
                after.map(agent -> agent.waitedSince(before.get())).orElse(Duration.ZERO),
                process.filter(AgentProcess::isThrottled).isPresent());
    }

    /**
     * Samples the idle fraction while the doctor sleeps, counting starting fastdp processes as idle. Their start keeps
     * a small host busy for seconds, which is not an overload.
     */
    private static double idleWithoutStarts() {
        List<ProcessHandle> starting = AgentProcess.starting();
        CpuTimes first = CpuTimes.read();
        Duration used = cpuTime(starting);
        Uninterruptibles.sleepUninterruptibly(SAMPLE_TIME);
        return CpuTimes.read()
                .withIdle(cpuTime(starting).minus(used))
                .since(first)
                .idle();
    }

    private static Duration cpuTime(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }
}
