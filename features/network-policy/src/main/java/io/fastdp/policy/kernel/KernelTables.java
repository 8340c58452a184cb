package io.fastdp.policy.kernel;

import com.google.common.collect.Iterables;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftExpression;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.PackedKeys;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import io.fastdp.policy.table.RuleEncoder;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import io.fastdp.policy.table.TableDiff;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Writes the nftables tables of network policies to the kernel, and repairs changes by other programs. An update first
 * adds the new chains and sets and then switches to them, so each packet is filtered by either the old or the new
 * policies (ADR 40). Confined to one thread; every method blocks on netlink.
 */
public final class KernelTables implements Closeable {
    /** A placeholder for rules in the kernel that differ from the desired ones. */
    private static final Rule FOREIGN = Rule.of(new RuleAction.Count("foreign"));

    /** The name of a table that exists only within a transaction. */
    private static final String TRIAL = "fastdp-trial";

    private final NftNetlink nft;
    /** Whether the kernel can send TCP resets. */
    private boolean canReset;
    /** Whether it queues packets only through the target of iptables. */
    private boolean queuesByTarget;
    /** The tables written last; empty until the first write, so that the tables of an earlier agent remain. */
    private Optional<List<Table>> written = Optional.empty();
    /** Whether the kernel has {@link #written}, apart from changes by other programs. */
    private boolean isKnown;

    private KernelTables(NftNetlink nft) {
        this.nft = nft;
    }

    /** Opens a socket; changes nothing yet. */
    public static KernelTables open(NetlinkKernel kernel) throws NetlinkException {
        KernelTables tables = new KernelTables(NftNetlink.open(kernel));
        tables.probeResets();
        return tables;
    }

    private void probeResets() {
        // If this fails, a module may still be loaded later.
        canReset = accepts(
                NftFamily.INET, new RuleEncoder(/* canReset= */ true), new RuleAction.Reset(Field.IPV4_DESTINATION));
    }

    /** Probes whether rules can send packets to a queue. It must have succeeded before such rules are written. */
    public boolean probeQueues() {
        RuleAction hold = new RuleAction.Hold();
        if (accepts(NftFamily.INET, new RuleEncoder(canReset, /* queuesByTarget= */ false), hold)) {
            queuesByTarget = false;
            return true;
        }
        // Older kernels load the target's module only for a table of one IP version.
        RuleEncoder byTarget = new RuleEncoder(canReset, /* queuesByTarget= */ true);
        queuesByTarget = accepts(NftFamily.IP, byTarget, hold) && accepts(NftFamily.INET, byTarget, hold);
        return queuesByTarget;
    }

    /** Tries an action by creating such a rule and deleting it in the same transaction. */
    private boolean accepts(NftFamily family, RuleEncoder encoder, RuleAction action) {
        TableChanges trial = new TableChanges(new TableName(family, TRIAL));
        try {
            nft.commit(List.of(
                    trial.addTable(),
                    trial.addChain(NftChain.of("trial")),
                    trial.appendRule("trial", encoder.encode(family, Rule.of(action))),
                    trial.deleteTable()));
            return true;
        } catch (NetlinkException e) {
            return false;
        }
    }

    private RuleEncoder encoder() {
        return new RuleEncoder(canReset, queuesByTarget);
    }

    /**
     * The socket's netlink port id, which distinguishes our changes from those of other programs in nftables events.
     */
    public int portId() {
        return nft.portId();
    }

    /**
     * Changes our tables in the kernel to these. Reuses those of an earlier agent, and leaves tables of other programs
     * unchanged.
     *
     * @throws RefusedChangeException if the kernel refuses them, even after its tables were read again. Nothing has
     *     changed then
     * @throws NetlinkException if the kernel has no nftables, or did not answer
     */
    public void write(List<Table> wanted) throws NetlinkException {
        if (!canReset) {
            probeResets();
            isKnown &= !canReset;
        }
        if (isKnown) {
            try {
                change(written.orElse(List.of()), wanted);
                return;
            } catch (RefusedChangeException e) {
                // Another program may have changed them.
            }
        }
        change(read(wanted), wanted);
    }

    /**
     * Changes the elements of some sets of the filter table, without comparing the rest. Sets that the last {@link #write}
     * did not have are ignored.
     *
     * @throws NetlinkException the caller must write all tables
     */
    public void update(Collection<SetSpec> sets) throws NetlinkException {
        List<Table> tables = new ArrayList<>(written.orElse(List.of()));
        int index = Iterables.indexOf(tables, table -> table.name().equals(PolicyState.FILTER));
        if (index < 0) {
            return;
        }
        Table filter = tables.get(index);
        Map<String, SetSpec> all = new HashMap<>(filter.sets());
        List<SetSpec> after =
                sets.stream().filter(set -> all.containsKey(set.name())).toList();
        List<SetSpec> before = new ArrayList<>();
        after.forEach(set -> before.add(all.put(set.name(), set)));
        tables.set(index, new Table(filter.name(), filter.counters(), all, filter.chains()));
        written = Optional.of(List.copyOf(tables));
        try {
            commit(
                    List.of(Table.of(filter.name(), List.of(), before, List.of())),
                    List.of(Table.of(filter.name(), List.of(), after, List.of())));
        } catch (NetlinkException e) {
            isKnown = false;
            throw e;
        }
    }

    /** Reads from the kernel those sets of the filter table whose names have this prefix. */
    public List<SetSpec> sets(String prefix) throws NetlinkException {
        List<SetSpec> found = new ArrayList<>();
        for (NftSet set : nft.sets(PolicyState.FILTER)) {
            if (set.name().startsWith(prefix)) {
                found.add(read(set, nft.elements(PolicyState.FILTER, set)));
            }
        }
        return found;
    }

    /** Reads from the kernel the names of the filter table's chains. */
    public List<String> chains() throws NetlinkException {
        return nft.chains(PolicyState.FILTER).stream().map(NftChain::name).toList();
    }

    private void change(List<Table> from, List<Table> to) throws NetlinkException {
        List<Table> staged = TableDiff.staged(from, to);
        List<Table> switched = TableDiff.withEmptiedHooks(from, to);
        try {
            commit(from, staged);
            if (hooks(staged) > hooks(from)) {
                awaitPacketsInFlight();
            }
            try {
                commit(staged, switched);
            } catch (RefusedChangeException e) {
                deleteUnused(staged, from);
                throw e;
            }
            isKnown = true;
            deleteUnused(switched, to);
        } catch (RefusedChangeException e) {
            throw e;
        } catch (NetlinkException e) {
            isKnown = false; // the change may have been made nevertheless
            written = Optional.of(List.copyOf(to));
            throw e;
        }
        written = Optional.of(List.copyOf(to));
    }

    private static long hooks(List<Table> tables) {
        return tables.stream()
                .flatMap(table -> table.chains().values().stream())
                .filter(chain -> chain.chain().base().isPresent())
                .count();
    }

    /**
     * Waits for the packets that are inside a netfilter hook, which miss a base chain that was just added. The kernel waits
     * for an RCU grace period when it aborts a transaction, so this sends one that fails.
     */
    private void awaitPacketsInFlight() throws NetlinkException {
        TableChanges trial = new TableChanges(new TableName(NftFamily.INET, TRIAL));
        try {
            nft.commit(List.of(trial.addTable(), trial.deleteTable(), trial.deleteTable()));
        } catch (RefusedChangeException expected) {
            // The second deletion finds no table.
        }
    }

    /**
     * Deletes parts that change no verdict. If that fails they stay, until the next write reads the tables and deletes them.
     */
    private void deleteUnused(List<Table> with, List<Table> without) {
        try {
            commit(with, without);
        } catch (NetlinkException e) {
            isKnown = false;
        }
    }

    private void commit(List<Table> from, List<Table> to) throws NetlinkException {
        nft.commit(TableDiff.between(from, to, encoder()));
    }

    /**
     * Compares the kernel's tables with those written last, and undoes changes by other programs.
     *
     * @return whether there were changes; false before the first {@link #write}
     */
    public boolean repair() throws NetlinkException {
        if (written.isEmpty()) {
            return false;
        }
        List<Table> found = read(written.get());
        boolean differs = !TableDiff.between(found, written.get(), encoder()).isEmpty();
        if (differs) {
            change(found, written.get());
        }
        return differs;
    }

    /**
     * The number of dropped packets by counter name, that is, by reason. Counters restart at 0 when a table is
     * recreated.
     */
    public Map<String, Long> refusals() throws NetlinkException {
        Map<String, Long> refusals = new TreeMap<>();
        for (TableName table : PolicyState.TABLES) {
            for (NftCounter counter : nft.counters(table)) {
                refusals.put(counter.name(), counter.packets());
            }
        }
        return refusals;
    }

    /** Reads our tables from the kernel. Parts that equal the wanted ones are the same objects. */
    private List<Table> read(Collection<Table> wanted) throws NetlinkException {
        List<Table> found = new ArrayList<>();
        for (TableName name : PolicyState.TABLES) {
            List<NftChain> chains = nft.chains(name);
            List<NftSet> sets = nft.sets(name);
            if (!chains.isEmpty() || !sets.isEmpty()) {
                Map<String, Chain> known = wanted.stream()
                        .filter(table -> table.name().equals(name))
                        .findFirst()
                        .map(Table::chains)
                        .orElse(Map.of());
                found.add(read(name, known, chains, sets));
            }
        }
        return found;
    }

    private Table read(TableName name, Map<String, Chain> wanted, List<NftChain> chains, List<NftSet> sets)
            throws NetlinkException {
        Map<String, List<NftRule>> rules = nft.rules(name);
        List<Chain> foundChains = new ArrayList<>();
        for (NftChain chain : chains) {
            List<NftRule> found = rules.getOrDefault(chain.name(), List.of());
            Chain known = wanted.get(chain.name());
            boolean same = known != null && known.chain().equals(chain) && areSame(name, known.rules(), found);
            foundChains.add(same ? known : new Chain(chain, List.of(FOREIGN), /* isStaged= */ false));
        }
        List<SetSpec> foundSets = new ArrayList<>();
        for (NftSet set : sets) {
            foundSets.add(read(set, nft.elements(name, set)));
        }
        List<String> counters =
                nft.counters(name).stream().map(NftCounter::name).toList();
        return Table.of(name, counters, foundSets, foundChains);
    }

    private boolean areSame(TableName table, List<Rule> wanted, List<NftRule> found) {
        if (wanted.size() != found.size()) {
            return false;
        }
        for (int i = 0; i < found.size(); i++) {
            if (!found.get(i).comment().equals(RuleEncoder.comment(wanted.get(i)))
                    || !kinds(found.get(i)).equals(kinds(encoder().encode(table.family(), wanted.get(i))))) {
                return false;
            }
        }
        return true;
    }

    private static List<String> kinds(NftRule rule) {
        return rule.expressions().stream().map(NftExpression::name).toList();
    }

    private static SetSpec read(NftSet set, List<NftElement> elements) {
        List<FieldValue> keys = new ArrayList<>();
        List<NftVerdict> verdicts = new ArrayList<>();
        for (NftElement element : elements) {
            keys.add(set.ranges() ? FieldValue.adjacent(element.first(), element.last()) : element.first());
            element.verdict().ifPresent(verdicts::add);
        }
        int length = set.ranges() ? 2 * set.keyLength() : set.keyLength();
        return new SetSpec(set, PackedKeys.of(length, keys), verdicts);
    }

    /** Deletes the tables, which ends enforcement. */
    public void delete() throws NetlinkException {
        change(read(List.of()), List.of());
    }

    @Override
    public void close() {
        nft.close();
    }
}
