package io.fastdp.controller.datapath.openvswitch;

import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.collect.Tables;
import io.fastdp.controller.forwarding.plan.FlowPlan;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.Ufid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The agent's in-memory record of the flows in the openvswitch datapath. It computes which flows must be added, changed
 * or deleted to reach a {@link FlowPlan}. No I/O; confined to one thread.
 *
 * <p>A flow is identified by its match. It keeps its unique flow id (UFID) when its actions change, so that the kernel
 * replaces them atomically. Flows that are taken over from an earlier agent keep their UFID, too.
 */
final class FlowTable {
    private final Supplier<Ufid> nextUfid;

    /** By the two parts of their {@link Key}. Most rows have one flow, and one has those to all remote containers. */
    private final Table<FlowMatch, MacAddress, Installed> installed =
            Tables.newCustomTable(new HashMap<>(), () -> new HashMap<>(2));

    /** Adopted flows that no plan has contained yet. */
    private final Set<Ufid> adopted = new HashSet<>();

    /**
     * A normalised match in two parts, so that flows which differ only in their destination share the larger part.
     *
     * @param pattern the match, with zero in place of an exact Ethernet destination
     * @param destination that destination; zero if the match has none
     */
    private record Key(FlowMatch pattern, MacAddress destination) {
        static Key of(FlowMatch match) {
            FlowMatch normal = match.normalised();
            return normal.mask(FlowKey.Ethernet.class)
                    .filter(mask -> mask.dst().equals(MacAddress.BROADCAST))
                    .flatMap(mask -> normal.ethernet())
                    .map(key -> new Key(normal.withEthernetDestination(MacAddress.ZERO), key.dst()))
                    .orElseGet(() -> new Key(normal, MacAddress.ZERO));
        }

        FlowMatch match() {
            return destination.isZero() ? pattern : pattern.withEthernetDestination(destination);
        }
    }

    /** Holds the halves of the UFID itself, which saves an object for each flow. */
    private record Installed(long ufidHigh, long ufidLow, List<Action> actions) {
        Ufid ufid() {
            return new Ufid(ufidHigh, ufidLow);
        }
    }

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
                store(flow.match(), ufid, flow.actions());
                adopted.add(ufid);
            });
        }
    }

    /** Lets unplanned adopted flows be deleted like any other. */
    void endAdoption() {
        adopted.clear();
    }

    /** The same for these flows only. */
    void endAdoption(Set<Ufid> which) {
        adopted.removeAll(which);
    }

    /** Computes the requests that lead to a plan. */
    Difference difference(FlowPlan plan) {
        List<FlowPut> puts = new ArrayList<>();
        // By identity, since hashing a match is the most expensive step here.
        Set<Installed> kept = Sets.newIdentityHashSet();
        plan.forEach((match, planned) -> compare(match, planned.actions(), puts, kept));
        List<Ufid> deletes = new ArrayList<>();
        installed.values().forEach(there -> {
            if (!kept.contains(there) && !adopted.contains(there.ufid())) {
                deletes.add(there.ufid());
            }
        });
        return new Difference(puts, deletes);
    }

    /** The same if only the flows of these matches may differ from the plan. */
    Difference difference(FlowPlan plan, Set<FlowMatch> changed) {
        List<FlowPut> puts = new ArrayList<>();
        Set<Installed> kept = Sets.newIdentityHashSet();
        List<FlowMatch> gone = new ArrayList<>();
        for (FlowMatch match : changed) {
            plan.flow(match)
                    .ifPresentOrElse(planned -> compare(match, planned.actions(), puts, kept), () -> gone.add(match));
        }
        List<Ufid> deletes = gone.stream()
                .map(this::find)
                .filter(there -> there != null && !kept.contains(there))
                .map(Installed::ufid)
                .toList();
        return new Difference(puts, deletes);
    }

    /** Adds a request to {@code puts} unless the kernel has this flow, and its flow of that match to {@code kept}. */
    private void compare(FlowMatch match, List<Action> actions, List<FlowPut> puts, Set<Installed> kept) {
        Installed there = find(match);
        if (there == null) {
            puts.add(FlowPut.of(nextUfid.get(), match, actions));
            return;
        }
        kept.add(there);
        adopted.remove(there.ufid());
        if (!there.actions().equals(actions)) {
            puts.add(FlowPut.of(there.ufid(), match, actions));
        }
    }

    private @Nullable Installed find(FlowMatch match) {
        Key key = Key.of(match);
        return installed.get(key.pattern(), key.destination());
    }

    private void store(FlowMatch match, Ufid ufid, List<Action> actions) {
        Key key = Key.of(match);
        installed.put(key.pattern(), key.destination(), new Installed(ufid.high(), ufid.low(), actions));
    }

    /** Whether the flow is known to be in the kernel, with this UFID. */
    boolean holds(FlowPut put) {
        Installed there = find(put.match());
        return there != null && put.ufid().filter(there.ufid()::equals).isPresent();
    }

    /** Records flows that the kernel has accepted. */
    void put(Collection<FlowPut> puts) {
        for (FlowPut put : puts) {
            put.ufid().ifPresent(ufid -> store(put.match(), ufid, put.actions()));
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
        return dump.stream()
                .filter(flow -> flow.ufid().filter(known::contains).isEmpty())
                .toList();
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
        installed
                .rowMap()
                .forEach((pattern, row) -> row.forEach((destination, there) -> {
                    if (ufids.contains(there.ufid())) {
                        visit.accept(new Key(pattern, destination).match(), there.actions());
                    }
                }));
    }

    int size() {
        return installed.size();
    }
}
