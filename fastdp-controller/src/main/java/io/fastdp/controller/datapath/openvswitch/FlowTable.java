package io.fastdp.controller.datapath.openvswitch;

import io.fastdp.controller.forwarding.plan.FlowPlan;
import io.fastdp.odp.Action;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.Ufid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The agent's in-memory record of the flows in the openvswitch datapath. It computes which flows must be added, changed
 * or deleted to reach a {@link FlowPlan}. No I/O; confined to one thread.
 *
 * <p>A flow is identified by its match. It keeps its unique flow id (UFID) when its actions change, so that the kernel
 * replaces them atomically. Flows that are taken over from an earlier agent keep their UFID, too.
 */
final class FlowTable {
    private final Supplier<Ufid> nextUfid;
    private final Map<FlowMatch, Installed> installed = new HashMap<>();

    /** Adopted matches that no plan has contained yet. */
    private final Set<FlowMatch> adopted = new LinkedHashSet<>();

    private record Installed(Ufid ufid, List<Action> actions) {}

    /**
     * Requests that change the kernel's flows to a plan.
     *
     * @param puts flows to install, or whose actions to replace
     * @param deletes flows that are not in the plan
     */
    record Difference(List<FlowPut> puts, List<Ufid> deletes) {
        boolean isEmpty() {
            return puts.isEmpty() && deletes.isEmpty();
        }
    }

    FlowTable(Supplier<Ufid> nextUfid) {
        this.nextUfid = nextUfid;
    }

    /**
     * Adopts the dumped flows that have a UFID. They are kept until {@link #endAdoption}, even if no plan contains
     * them.
     */
    void adopt(Collection<Flow> flows) {
        for (Flow flow : flows) {
            flow.ufid().ifPresent(ufid -> {
                FlowMatch match = flow.match().normalised();
                installed.put(match, new Installed(ufid, flow.actions()));
                adopted.add(match);
            });
        }
    }

    /** Lets unplanned adopted flows be deleted like any other. */
    void endAdoption() {
        adopted.clear();
    }

    /** The same for these flows only. */
    void endAdoption(Set<Ufid> which) {
        adopted.removeIf(match -> {
            Installed there = installed.get(match);
            return there == null || which.contains(there.ufid());
        });
    }

    /** Computes the requests that lead to a plan. */
    Difference difference(FlowPlan plan) {
        List<FlowPut> puts = new ArrayList<>();
        // By identity, since hashing a match is the most expensive step here.
        Set<Installed> kept = Collections.newSetFromMap(new IdentityHashMap<>());
        plan.forEach((match, planned) -> compare(match, planned.actions(), puts, kept));
        List<Ufid> deletes = new ArrayList<>();
        installed.forEach((match, there) -> {
            if (!kept.contains(there) && !adopted.contains(match)) {
                deletes.add(there.ufid());
            }
        });
        return new Difference(puts, deletes);
    }

    /** The same if only the flows of these matches may differ from the plan. */
    Difference difference(FlowPlan plan, Set<FlowMatch> changed) {
        List<FlowPut> puts = new ArrayList<>();
        Set<Installed> kept = Collections.newSetFromMap(new IdentityHashMap<>());
        List<FlowMatch> gone = new ArrayList<>();
        for (FlowMatch match : changed) {
            plan.flow(match)
                    .ifPresentOrElse(planned -> compare(match, planned.actions(), puts, kept), () -> gone.add(match));
        }
        List<Ufid> deletes = gone.stream()
                .map(match -> installed.get(match.normalised()))
                .filter(there -> there != null && !kept.contains(there))
                .map(Installed::ufid)
                .toList();
        return new Difference(puts, deletes);
    }

    /** Adds a request to {@code puts} unless the kernel has this flow, and its flow of that match to {@code kept}. */
    private void compare(FlowMatch match, List<Action> actions, List<FlowPut> puts, Set<Installed> kept) {
        FlowMatch normal = match.normalised();
        if (!adopted.isEmpty() && adopted.remove(normal)) {
            // The planned match replaces the equal one from the dump, so that only one of them stays in memory.
            Installed dumped = installed.remove(normal);
            if (dumped != null) {
                installed.put(normal, dumped);
            }
        }
        Installed there = installed.get(normal);
        if (there == null) {
            puts.add(FlowPut.of(nextUfid.get(), match, actions));
            return;
        }
        kept.add(there);
        if (!there.actions().equals(actions)) {
            puts.add(FlowPut.of(there.ufid(), match, actions));
        }
    }

    /** Whether the flow is known to be in the kernel, with this UFID. */
    boolean holds(FlowPut put) {
        Installed there = installed.get(put.match().normalised());
        return there != null && put.ufid().filter(there.ufid()::equals).isPresent();
    }

    /** Records flows that the kernel has accepted. */
    void put(Collection<FlowPut> puts) {
        for (FlowPut put : puts) {
            put.ufid().ifPresent(ufid -> installed.put(put.match().normalised(), new Installed(ufid, put.actions())));
        }
    }

    /** Records flows that the kernel has deleted. */
    void deleted(Collection<Ufid> ufidsGone) {
        Set<Ufid> gone = Set.copyOf(ufidsGone);
        installed.values().removeIf(there -> gone.contains(there.ufid()));
    }

    /**
     * Forgets flows that the kernel does not report.
     *
     * @return reported UFIDs that are unknown here
     */
    List<Ufid> audit(Set<Ufid> actual) {
        installed.values().removeIf(there -> !actual.contains(there.ufid()));
        Set<Ufid> known = ufids();
        return actual.stream().filter(ufid -> !known.contains(ufid)).toList();
    }

    /** The flows of a dump that neither this agent nor an earlier one installed. */
    List<Flow> foreignFlows(Collection<Flow> dump) {
        Set<Ufid> known = ufids();
        List<Flow> foreign = new ArrayList<>();
        for (Flow flow : dump) {
            if (flow.ufid().filter(known::contains).isEmpty()) {
                foreign.add(flow);
            }
        }
        return foreign;
    }

    UfidChecksum checksum() {
        UfidChecksum checksum = new UfidChecksum();
        installed.values().forEach(there -> checksum.add(Optional.of(there.ufid())));
        return checksum;
    }

    private Set<Ufid> ufids() {
        Set<Ufid> known = new HashSet<>();
        installed.values().forEach(there -> known.add(there.ufid()));
        return known;
    }

    /** Visits the match and the actions of those of these flows that are known. */
    void forEach(Set<Ufid> ufids, BiConsumer<FlowMatch, List<Action>> visit) {
        if (ufids.isEmpty()) {
            return;
        }
        installed.forEach((match, there) -> {
            if (ufids.contains(there.ufid())) {
                visit.accept(match, there.actions());
            }
        });
    }

    int size() {
        return installed.size();
    }
}
