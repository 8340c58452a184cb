package io.fastdp.controller.kernel;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/** Counters of the {@link KernelProgrammer}'s work on flows and VXLAN devices, for the metrics. Thread-safe. */
public final class ProgrammerCounters {
    private final AtomicLong wanted = new AtomicLong();
    private final AtomicLong installed = new AtomicLong();
    private final AtomicLong programmed = new AtomicLong();
    private final AtomicLong deleted = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong repaired = new AtomicLong();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong foreign = new AtomicLong();
    private final AtomicLong droppedFrames = new AtomicLong();
    private final AtomicLong tunnelsWanted = new AtomicLong();
    private final AtomicLong tunnelsWorking = new AtomicLong();

    private volatile OptionalLong refusedPackets = OptionalLong.empty();

    public void wanted(long flows) {
        wanted.set(flows);
    }

    public void installed(long flows) {
        installed.set(flows);
    }

    public void programmed(long flows) {
        programmed.addAndGet(flows);
    }

    public void deleted(long flows) {
        deleted.addAndGet(flows);
    }

    public void failed(long operations) {
        failed.addAndGet(operations);
    }

    public void repaired(long flows) {
        repaired.addAndGet(flows);
    }

    public void foreign(long flows) {
        foreign.addAndGet(flows);
    }

    void dropped() {
        droppedFrames.incrementAndGet();
    }

    public void tunnels(long planned, long working) {
        tunnelsWanted.set(planned);
        tunnelsWorking.set(working);
    }

    void refusedPackets(OptionalLong total) {
        refusedPackets = total;
    }

    public void spent(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    /** Flows in the newest plan. */
    public long wanted() {
        return wanted.get();
    }

    /** Flows known to be in the kernel. */
    public long installed() {
        return installed.get();
    }

    /** Flows written, new or replaced. */
    public long programmed() {
        return programmed.get();
    }

    /** Flows deleted. */
    public long deleted() {
        return deleted.get();
    }

    /** Operations that the kernel refused. */
    public long failed() {
        return failed.get();
    }

    /** Time spent on changing flows, the kernel's part included. */
    public Duration spent() {
        return Duration.ofNanos(nanos.get());
    }

    /** Flows that were missing or foreign when audited. */
    public long repaired() {
        return repaired.get();
    }

    /**
     * Flows that other programs had put into the agent's datapath and that were removed, except those found at the
     * start.
     */
    public long foreign() {
        return foreign.get();
    }

    /** Frames that were dropped because too many octets waited for the kernel. */
    public long droppedFrames() {
        return droppedFrames.get();
    }

    /** Packets from unknown senders that the {@link SenderFilter} has dropped; empty if the node has no such filter. */
    public OptionalLong refusedPackets() {
        return refusedPackets;
    }

    /** VXLAN devices in the newest plan. */
    public long tunnelsWanted() {
        return tunnelsWanted.get();
    }

    /** Those of them that carry frames. */
    public long tunnelsWorking() {
        return tunnelsWorking.get();
    }
}
