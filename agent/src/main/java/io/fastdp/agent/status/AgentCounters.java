package io.fastdp.agent.status;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import io.fastdp.sleeve.forwarder.SleeveCounters.Traffic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/**
 * A snapshot of the agent's counters and gauges for {@code /metrics}. Immutable.
 *
 * @param upcalls counters of the packets that the kernel passes to the agent
 * @param flows counters of the flows in the kernel's openvswitch datapath
 * @param tunnels the numbers of VXLAN devices, which forward the traffic on a node without an openvswitch datapath
 * @param endpoints the numbers of known local and remote MAC addresses, and how often one moved to another node
 * @param keyRenewals how often an inbound ESP key was renewed on a live connection
 * @param sleeve counters of sleeve, the fallback overlay that forwards traffic in user space
 * @param cniAdds durations of CNI ADD requests
 * @param refusedPods the number of pods whose ADD fails again and again
 * @param lossShares the share of lost heartbeats of each path that keeps losing some
 */
public record AgentCounters(
        Upcalls upcalls,
        Flows flows,
        Tunnels tunnels,
        Endpoints endpoints,
        long keyRenewals,
        Sleeve sleeve,
        Durations cniAdds,
        int refusedPods,
        List<Double> lossShares) {
    /** All zero. */
    public static final AgentCounters ZERO = new AgentCounters(
            new Upcalls(0, 0, 0, 0, 0, 0),
            new Flows(0, 0, 0, 0, 0, 0, 0, Duration.ZERO),
            new Tunnels(0, 0, OptionalLong.empty()),
            new Endpoints(0, 0, 0),
            0,
            Sleeve.ZERO,
            Durations.NONE,
            0,
            List.of());

    /**
     * Counters of upcalls, the packets that the kernel passes to the agent.
     *
     * @param received all of them
     * @param misses those that matched no flow
     * @param lost those dropped because a socket buffer or one of the agent's queues was full
     * @param malformed those that could not be decoded
     * @param unflowed those that got no reactive flow because the limit of such flows was reached
     * @param unknownSenders those dropped because their sender is not a neighbour
     */
    public record Upcalls(long received, long misses, long lost, long malformed, long unflowed, long unknownSenders) {}

    /**
     * Flows.
     *
     * @param wanted flows the decider wants now
     * @param installed flows known to be in the kernel now
     * @param programmed flow writes since the start
     * @param deleted flow deletions since the start
     * @param errors writes and deletions the kernel refused
     * @param driftRepaired differences between wanted and actual that the audit found and repaired
     * @param foreign flows of other programs that were removed; included in {@code driftRepaired}
     * @param programming time spent reconciling the kernel's flows
     */
    public record Flows(
            long wanted,
            long installed,
            long programmed,
            long deleted,
            long errors,
            long driftRepaired,
            long foreign,
            Duration programming) {}

    /**
     * VXLAN devices of a node without a datapath.
     *
     * @param wanted those that the plan has
     * @param working those of them that carry frames
     * @param refused packets from unknown senders that nftables has dropped; empty if IPsec policies drop them
     */
    public record Tunnels(long wanted, long working, OptionalLong refused) {}

    /**
     * Endpoints.
     *
     * @param local on this node
     * @param remote announced by other peers
     * @param moves MAC addresses that changed their peer since the start
     */
    public record Endpoints(long local, long remote, long moves) {}

    /**
     * Counters of the sleeve overlay.
     *
     * @param received received over UDP
     * @param sent sent over UDP
     * @param captured frames of our containers
     * @param delivered frames for our containers
     * @param links connections that use sleeve now, by fallback reason
     * @param drops dropped frames and packets, by reason
     */
    public record Sleeve(
            Traffic received,
            Traffic sent,
            long captured,
            long delivered,
            ImmutableMap<String, Long> links,
            ImmutableMap<String, Long> drops) {
        /** All zero, as when sleeve is off. */
        public static final Sleeve ZERO =
                new Sleeve(new Traffic(0, 0, 0), new Traffic(0, 0, 0), 0, 0, ImmutableMap.of(), ImmutableMap.of());
    }

    /**
     * A histogram of durations. Immutable.
     *
     * @param counts the observations in each bucket of {@link #BOUNDS}, not cumulative
     * @param sum the sum of all observations
     */
    public record Durations(ImmutableList<Long> counts, Duration sum) {
        /** The upper bounds of the buckets, in seconds. */
        public static final ImmutableList<Double> BOUNDS =
                ImmutableList.of(0.01, 0.03, 0.07, 0.15, 0.5, 2.0, 10.0, Double.POSITIVE_INFINITY);

        /** The empty histogram. */
        public static final Durations NONE =
                new Durations(ImmutableList.copyOf(Collections.nCopies(BOUNDS.size(), 0L)), Duration.ZERO);

        /** Adds an observation. */
        public Durations with(Duration one) {
            int bound = 0;
            while (one.toNanos() / 1e9 > BOUNDS.get(bound)) {
                bound++;
            }
            List<Long> more = new ArrayList<>(counts);
            more.set(bound, more.get(bound) + 1);
            return new Durations(ImmutableList.copyOf(more), sum.plus(one));
        }
    }
}
