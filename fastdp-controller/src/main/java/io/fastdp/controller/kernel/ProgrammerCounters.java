package io.fastdp.controller.kernel;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/** Counters of the {@link KernelProgrammer}'s work on flows and VXLAN devices, for the metrics. Thread-safe. */
public final class ProgrammerCounters {
    private final Map<Count, AtomicLong> counts = Maps.toMap(List.of(Count.values()), count -> new AtomicLong());
    private final AtomicLong nanos = new AtomicLong();

    private volatile OptionalLong refusedPackets = OptionalLong.empty();

    /** What is counted. */
    public enum Count {
        /** Flows in the newest plan. */
        WANTED,
        /** Flows known to be in the kernel. */
        INSTALLED,
        /** Flows written, new or replaced. */
        PROGRAMMED,
        /** Flows deleted. */
        DELETED,
        /** Operations that the kernel refused. */
        FAILED,
        /** Flows that were missing or foreign when audited. */
        REPAIRED,
        /**
         * Flows that other programs had put into the agent's datapath and that were removed, except those found at the
         * start.
         */
        FOREIGN,
        /** Frames that were dropped because too many octets waited for the kernel. */
        DROPPED_FRAMES,
        /** VXLAN devices in the newest plan. */
        TUNNELS_WANTED,
        /** Those of them that carry frames. */
        TUNNELS_WORKING
    }

    public void set(Count count, long value) {
        counter(count).set(value);
    }

    public void add(Count count, long amount) {
        counter(count).addAndGet(amount);
    }

    public long get(Count count) {
        return counter(count).get();
    }

    private AtomicLong counter(Count count) {
        return Objects.requireNonNull(counts.get(count));
    }

    void refusedPackets(OptionalLong total) {
        refusedPackets = total;
    }

    public void spent(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    /** Time spent on changing flows, the kernel's part included. */
    public Duration spent() {
        return Duration.ofNanos(nanos.get());
    }

    /** Packets from unknown senders that the {@link SenderFilter} has dropped; empty if the node has no such filter. */
    public OptionalLong refusedPackets() {
        return refusedPackets;
    }
}
