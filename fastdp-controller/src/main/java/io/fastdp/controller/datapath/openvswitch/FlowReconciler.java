package io.fastdp.controller.datapath.openvswitch;

import com.google.common.collect.ImmutableSet;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.plan.FlowPlan;
import io.fastdp.controller.kernel.DataPathReconciler;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.kernel.ProgrammerCounters.Count;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.Action;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowFailure;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.FlowSummary;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.PacketOut;
import io.fastdp.odp.Ufid;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds, changes and deletes the flows of an openvswitch datapath, so that they match the newest desired flow table
 * ({@link FlowPlan}). Confined to the thread of the {@code KernelProgrammer}.
 */
final class FlowReconciler implements DataPathReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(FlowReconciler.class);

    private final OdpClient odp;
    private final DatapathIndex datapath;
    private final FlowTable table;
    private final ProgrammerCounters counters;
    private final ForeignFlowRemover foreignFlows;
    private final Supplier<Ufid> nextUfid;

    /** Flows that an agent or Weave Net's router left when it ended. */
    private final Set<Ufid> released = new HashSet<>();

    private FlowPlan current = FlowPlan.EMPTY;

    /** Whether the kernel has taken all of {@link #current}, so that the next plan needs only its changes sent. */
    private boolean sent;

    /** A table of flows that has not read the datapath. */
    FlowReconciler(OdpClient odp, DatapathIndex datapath, ProgrammerCounters counters) {
        this(odp, datapath, counters, LOG);
    }

    /** The same with another log for foreign flows. */
    FlowReconciler(OdpClient odp, DatapathIndex datapath, ProgrammerCounters counters, Logger log) {
        this.odp = odp;
        this.datapath = datapath;
        this.counters = counters;
        this.foreignFlows = new ForeignFlowRemover(odp, datapath, counters, log);
        SecureRandom random = new SecureRandom();
        long base = random.nextLong();
        long[] next = {random.nextLong()};
        this.nextUfid = () -> new Ufid(base, next[0]++);
        this.table = new FlowTable(nextUfid);
    }

    /**
     * Adopts the flows of the datapath. Flows without a UFID get one, so that they can be replaced without a
     * gap.
     */
    void adopt(List<Flow> flows) throws NetlinkException {
        List<Flow> withUfid = new ArrayList<>();
        List<Flow> keyed = new ArrayList<>();
        flows.forEach(flow -> (flow.ufid().isPresent() ? withUfid : keyed).add(flow));
        if (!keyed.isEmpty()) {
            withUfid.addAll(identified(keyed));
        }
        table.adopt(withUfid);
        counters.set(Count.INSTALLED, table.size());
    }

    private List<Flow> identified(List<Flow> keyed) throws NetlinkException {
        List<Flow> identified = new ArrayList<>();
        List<FlowFailure> gone = odp.flows().identify(datapath, keyed, flow -> {
            Ufid ufid = nextUfid.get();
            released.add(ufid);
            identified.add(new Flow(flow.match(), flow.actions(), Optional.of(ufid), flow.stats()));
            return Optional.of(ufid);
        });
        return accepted(identified, gone);
    }

    /** The items of a batch that the kernel has not refused. */
    private static <T> List<T> accepted(List<T> batch, List<FlowFailure> failures) {
        Set<Integer> refused = failures.stream().map(FlowFailure::index).collect(Collectors.toSet());
        return IntStream.range(0, batch.size())
                .filter(i -> !refused.contains(i))
                .mapToObj(batch::get)
                .toList();
    }

    /** Sends frames through the datapath. */
    @Override
    public void send(List<PacketOut> frames) throws NetlinkException {
        odp.packets().execute(datapath, frames).orThrow();
    }

    /** Returns the update that installs a plan's flows. Unlike the update itself, any thread may call this. */
    NetlinkCalls.Action want(FlowPlan plan) {
        counters.set(Count.WANTED, plan.size());
        return () -> converge(plan);
    }

    private void converge(FlowPlan plan) throws NetlinkException {
        FlowPlan before = current;
        current = plan;
        converge(() -> sent ? table.difference(plan, plan.changedSince(before)) : table.difference(plan));
    }

    private void converge() throws NetlinkException {
        converge(() -> table.difference(current));
    }

    private void converge(Supplier<FlowTable.Difference> needed) throws NetlinkException {
        long start = System.nanoTime();
        long failed = counters.get(Count.FAILED);
        boolean done = false;
        try {
            apply(needed.get());
            done = counters.get(Count.FAILED) == failed;
        } finally {
            sent = done;
            counters.spent(Duration.ofNanos(System.nanoTime() - start));
        }
    }

    private void apply(FlowTable.Difference difference) throws NetlinkException {
        if (difference.isEmpty()) {
            return;
        }
        List<FlowPut> blocked = put(difference.puts());
        delete(difference);
        // Most overlaps are with a flow of an older plan, which is deleted by now.
        if (!blocked.isEmpty() && !put(blocked).isEmpty()) {
            unblock();
        }
        counters.set(Count.INSTALLED, table.size());
    }

    /** Installs and replaces flows; returns those that overlap with another flow, for a second try. */
    private List<FlowPut> put(List<FlowPut> puts) throws NetlinkException {
        List<FlowPut> known = new ArrayList<>();
        List<FlowPut> fresh = new ArrayList<>();
        puts.forEach(put -> (table.holds(put) ? known : fresh).add(put));
        List<FlowPut> blocked = new ArrayList<>();
        if (!known.isEmpty()) {
            // A replacement fails if another program deleted the flow; the next audit installs it again.
            settle(known, odp.flows().replace(datapath, known), blocked);
        }
        if (!fresh.isEmpty()) {
            settle(fresh, odp.flows().put(datapath, fresh), blocked);
        }
        return blocked;
    }

    private void settle(List<FlowPut> puts, List<FlowFailure> failures, List<FlowPut> blocked) {
        for (FlowFailure failure : failures) {
            FlowPut put = puts.get(failure.index());
            if (failure.reason() == FlowFailure.Reason.OVERLAP) {
                blocked.add(put);
            } else {
                counters.add(Count.FAILED, 1);
                LOG.warn("The kernel refused flow {}: {}", put, failure.error().getMessage());
            }
        }
        List<FlowPut> done = accepted(puts, failures);
        table.put(done);
        counters.add(Count.PROGRAMMED, done.size());
    }

    private void delete(FlowTable.Difference difference) throws NetlinkException {
        List<Ufid> ufids = difference.deletes();
        if (!ufids.isEmpty()) {
            odp.flows().delete(datapath, ufids);
            table.deleted(ufids);
            counters.add(Count.DELETED, ufids.size());
        }
    }

    /**
     * Deletes the unwanted adopted flows, of which one overlaps with a wanted flow, and tries the wanted
     * ones again.
     */
    private void unblock() throws NetlinkException {
        table.endAdoption();
        FlowTable.Difference rest = table.difference(current);
        delete(rest);
        for (FlowPut put : put(rest.puts())) {
            counters.add(Count.FAILED, 1);
            LOG.warn("Flow {} overlaps with another one and is not installed", put);
        }
    }

    /** Deletes the adopted flows that are not in the plan. */
    @Override
    public void endAdoption() throws NetlinkException {
        table.endAdoption();
        released.clear();
        converge();
    }

    /** Deletes the unplanned flows that an agent or Weave Net's router left when it ended. */
    @Override
    public void endAdoptionOfReleased() throws NetlinkException {
        table.endAdoption(released);
        converge();
    }

    /**
     * Restores flows that other programs deleted, and deletes theirs.
     *
     * @param recent flows that were used in this time count as used
     */
    @Override
    public AgentEvent.FlowsUsed audit(Duration recent) throws NetlinkException {
        Set<Ufid> used = new HashSet<>();
        Duration now = MonotonicTime.now();
        UfidChecksum found = new UfidChecksum();
        odp.flows().forEachTerse(datapath, summary -> {
            found.add(summary.ufid());
            boolean isUsed = summary.stats()
                    .age(now)
                    .filter(age -> age.compareTo(recent) < 0)
                    .isPresent();
            if (isUsed) {
                summary.ufid().ifPresent(used::add);
            }
        });
        boolean intact = found.matches(table.checksum());
        if (!intact) {
            repair();
        }
        // This also completes a batch whose acknowledgements were lost.
        if (!intact || !sent) {
            converge();
        }
        return flowsUsed(used);
    }

    private AgentEvent.FlowsUsed flowsUsed(Set<Ufid> used) {
        ImmutableSet.Builder<MacAddress> sources = ImmutableSet.builder();
        ImmutableSet.Builder<InetAddress> destinations = ImmutableSet.builder();
        table.forEach(used, (match, actions) -> {
            exactSource(match).ifPresent(sources::add);
            List<Action> tunnels =
                    actions.stream().filter(Action.SetTunnel.class::isInstance).toList();
            // One broadcast would count as use of every path.
            if (tunnels.size() == 1) {
                destinations.add(((Action.SetTunnel) tunnels.get(0)).tunnel().dst());
            }
        });
        return new AgentEvent.FlowsUsed(sources.build(), destinations.build());
    }

    /** Forgets flows that are missing, so that they are installed again, and deletes foreign ones. */
    private void repair() throws NetlinkException {
        List<FlowSummary> summaries = odp.flows().dumpTerse(datapath);
        Set<Ufid> actual = new HashSet<>();
        summaries.forEach(summary -> summary.ufid().ifPresent(actual::add));
        // ovs-dpctl add-flow makes flows without a UFID.
        boolean keyed = summaries.stream().anyMatch(summary -> summary.ufid().isEmpty());
        sent = false;
        int before = table.size();
        boolean hasForeign = !table.audit(actual).isEmpty() || keyed;
        int missing = before - table.size();
        // A terse dump lacks the matches of foreign flows, and a full one is expensive.
        List<Flow> found = hasForeign ? table.foreignFlows(odp.flows().dump(datapath)) : List.of();
        if (missing > 0 || !found.isEmpty()) {
            LOG.info("Repairing the flow table: {} flows were missing, {} were foreign", missing, found.size());
            counters.add(Count.REPAIRED, (long) missing + found.size());
            foreignFlows.remove(found);
        }
    }

    private static Optional<MacAddress> exactSource(FlowMatch match) {
        for (FlowMatch.Field field : match.fields()) {
            if (field.key() instanceof FlowKey.Ethernet key
                    && field.mask() instanceof FlowKey.Ethernet mask
                    && mask.src().equals(MacAddress.BROADCAST)) {
                return Optional.of(key.src());
            }
        }
        return Optional.empty();
    }
}
