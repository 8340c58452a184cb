package io.fastdp.agent.status;

import com.google.common.collect.ImmutableMap;
import io.fastdp.agent.status.AgentCounters.Durations;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.kernel.ProgrammerCounters.Count;
import io.fastdp.controller.loop.EndpointMoveCounter;
import io.fastdp.controller.loop.EventQueue;
import io.fastdp.sleeve.forwarder.SleeveCounters;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Collects the {@link AgentCounters} for {@code /metrics} from the agent's components, on the calling thread.
 *
 * @param programmed counts the work of writing flows and VXLAN devices to the kernel
 * @param keyRenewals counts renewed ESP keys
 */
public record CounterCollector(
        Supplier<ForwardingState> state,
        ProgrammerCounters programmed,
        DataPath dataPath,
        Optional<SleeveForwarder> sleeve,
        EventQueue queue,
        EndpointMoveCounter moves,
        LongSupplier keyRenewals) {

    public AgentCounters counters(Durations cniAdds, int refusedPods) {
        ForwardingState now = state.get();
        DataPath.UpcallCounts upcalls = dataPath.upcalls();
        long local = now.endpoints().local().size();
        long remote = now.endpoints().remote().size();
        return new AgentCounters(
                new AgentCounters.Upcalls(
                        upcalls.received(),
                        upcalls.misses(),
                        queue.droppedFrames() + programmed.get(Count.DROPPED_FRAMES),
                        upcalls.malformed(),
                        now.learning().reactiveFlows().refused(),
                        now.learning().unknownSenders().frames()),
                new AgentCounters.Flows(
                        programmed.get(Count.WANTED),
                        programmed.get(Count.INSTALLED),
                        programmed.get(Count.PROGRAMMED),
                        programmed.get(Count.DELETED),
                        programmed.get(Count.FAILED),
                        programmed.get(Count.REPAIRED),
                        programmed.get(Count.FOREIGN),
                        programmed.spent()),
                new AgentCounters.Tunnels(
                        programmed.get(Count.TUNNELS_WANTED),
                        programmed.get(Count.TUNNELS_WORKING),
                        programmed.refusedPackets()),
                new AgentCounters.Endpoints(local, remote, moves.moves()),
                keyRenewals.getAsLong(),
                sleeve.map(thread -> counters(thread.counters(), now.links())).orElse(AgentCounters.Sleeve.ZERO),
                cniAdds,
                refusedPods,
                now.links().connections().values().stream()
                        .flatMap(each -> each.lossShare().stream())
                        .toList());
    }

    private static AgentCounters.Sleeve counters(SleeveCounters sleeve, NeighbourPaths links) {
        ImmutableMap.Builder<String, Long> drops = ImmutableMap.builder();
        sleeve.drops().forEach((reason, count) -> drops.put(reason.label(), count));
        return new AgentCounters.Sleeve(
                sleeve.received(),
                sleeve.sent(),
                sleeve.captured(),
                sleeve.delivered(),
                sleeveFallbacks(links),
                drops.buildOrThrow());
    }

    /** Includes every fallback reason, so that a series does not vanish with its last connection. */
    private static ImmutableMap<String, Long> sleeveFallbacks(NeighbourPaths links) {
        ImmutableMap.Builder<String, Long> counts = ImmutableMap.builder();
        for (FallbackReason.Kind kind : FallbackReason.Kind.values()) {
            long count = links.connections().values().stream()
                    .filter(neighbour -> links.carrier(neighbour) == NeighbourConnection.Carrier.SLEEVE)
                    .filter(neighbour -> links.whyNotFastdp(neighbour)
                            .filter(reason -> reason.kind() == kind)
                            .isPresent())
                    .count();
            counts.put(kind.label(), count);
        }
        return counts.buildOrThrow();
    }
}
