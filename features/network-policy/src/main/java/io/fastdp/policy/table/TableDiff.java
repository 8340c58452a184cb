package io.fastdp.policy.table;

import com.google.common.collect.Sets;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the nftables changes that turn the kernel's network policy tables into the desired ones. The changes are
 * ordered so that nothing is referenced before it exists: first sets with their elements, then chains, rules and map
 * elements, and finally deletions. Sets and chains that are the same Java object in both tables are not compared
 * further. Confined to one thread.
 *
 * <p>A packet that is being filtered during a commit may see a mix of old and new content (ADR 40). Tables that carry
 * traffic are therefore changed in two transactions. The first only adds the new chains, sets and counters, which change
 * no verdict yet (see {@link #staged}). The second switches to the desired tables. If base chains are left over, a
 * third deletes them (see {@link #withEmptiedHooks}). A whole table is replaced only if a set or chain changes its type,
 * which the kernel cannot do in place.
 */
public final class TableDiff {
    private final TableChanges make;
    private final Function<Rule, NftRule> encoder;

    /** Most rules occur in several chains. */
    private final Map<Rule, NftRule> encoded = new HashMap<>();

    private final List<NftChange> first = new ArrayList<>();
    private final List<NftChange> rules = new ArrayList<>();
    private final List<NftChange> maps = new ArrayList<>();
    private final List<NftChange> unusedRules = new ArrayList<>();
    private final List<NftChange> unusedSets = new ArrayList<>();
    private final List<NftChange> unusedChains = new ArrayList<>();
    private final List<NftChange> unusedCounters = new ArrayList<>();

    private TableDiff(TableName table, RuleEncoder rules) {
        this.make = new TableChanges(table);
        this.encoder = rule -> rules.encode(table.family(), rule);
    }

    /**
     * The present tables with the new chains, sets and counters of the wanted ones. They decide exactly as the present
     * tables. A base chain gets packets at once, so it is left out unless it is {@link Chain#staged}.
     */
    public static List<Table> staged(Collection<Table> have, Collection<Table> want) {
        return have.stream()
                .map(old -> named(want, old.name())
                        .filter(table -> hasSameTypes(old, table))
                        .map(table -> staged(old, table))
                        .orElse(old))
                .toList();
    }

    private static Table staged(Table have, Table want) {
        List<SetSpec> newSets = want.sets().values().stream()
                .filter(set -> !have.sets().containsKey(set.name()))
                .toList();
        List<Chain> newChains = want.chains().values().stream()
                .filter(chain -> !have.chains().containsKey(chain.name()) && chain.isStaged())
                .toList();
        if (newSets.isEmpty() && newChains.isEmpty()) {
            return have;
        }
        return Table.of(
                have.name(),
                joined(have.counters(), want.counters()),
                joined(have.sets().values(), newSets),
                joined(have.chains().values(), newChains));
    }

    /**
     * The wanted tables with the base chains that only the present ones have, emptied. They decide exactly as the wanted
     * tables. The kernel can drop packets that a base chain sends to a rewritten chain while the same commit deletes
     * that base chain.
     */
    public static List<Table> withEmptiedHooks(Collection<Table> have, Collection<Table> want) {
        return want.stream()
                .map(table -> named(have, table.name())
                        .map(old -> withEmptiedHooks(old, table))
                        .orElse(table))
                .toList();
    }

    private static Table withEmptiedHooks(Table have, Table want) {
        List<Chain> emptied = have.chains().values().stream()
                .filter(chain ->
                        chain.chain().isAcceptingBase() && !want.chains().containsKey(chain.name()))
                .map(chain -> new Chain(chain.chain(), List.of(), /* isStaged= */ false))
                .toList();
        return emptied.isEmpty()
                ? want
                : Table.of(
                        want.name(),
                        want.counters(),
                        want.sets().values(),
                        joined(want.chains().values(), emptied));
    }

    private static Optional<Table> named(Collection<Table> tables, TableName name) {
        return tables.stream().filter(table -> table.name().equals(name)).findFirst();
    }

    private static <T> List<T> joined(Collection<T> some, Collection<T> more) {
        return Stream.concat(some.stream(), more.stream()).toList();
    }

    /**
     * The steps of one transaction.
     *
     * @param have the tables in the kernel
     * @return the steps in order; empty if the tables are equal
     */
    public static List<NftChange> between(Collection<Table> have, Collection<Table> want, RuleEncoder rules) {
        Map<TableName, Table> old = have.stream().collect(Collectors.toMap(Table::name, Function.identity()));
        List<NftChange> changes = new ArrayList<>();
        for (Table table : want) {
            Table before = old.remove(table.name());
            changes.addAll(before == null ? replacement(table, rules) : between(before, table, rules));
        }
        old.keySet().forEach(id -> changes.add(new TableChanges(id).deleteTable()));
        return changes;
    }

    private static List<NftChange> between(Table have, Table want, RuleEncoder rules) {
        if (have.equals(want)) {
            return List.of();
        }
        if (!hasSameTypes(have, want)) {
            return replacement(want, rules);
        }
        TableDiff difference = new TableDiff(want.name(), rules);
        difference.counters(have.counters(), want.counters());
        difference.sets(have.sets(), want.sets());
        difference.chains(have.chains(), want.chains());
        return difference.inOrder();
    }

    /** Whether parts with the same name have the same type. */
    private static boolean hasSameTypes(Table have, Table want) {
        for (SetSpec set : want.sets().values()) {
            SetSpec before = have.sets().get(set.name());
            if (before != null && !before.set().equals(set.set())) {
                return false;
            }
        }
        for (Chain chain : want.chains().values()) {
            Chain before = have.chains().get(chain.name());
            if (before != null && !before.chain().equals(chain.chain())) {
                return false;
            }
        }
        return true;
    }

    private static List<NftChange> replacement(Table table, RuleEncoder rules) {
        TableDiff all = new TableDiff(table.name(), rules);
        all.first.addAll(all.make.emptyTable());
        all.counters(Set.of(), table.counters());
        all.sets(Map.of(), table.sets());
        all.chains(Map.of(), table.chains());
        return all.inOrder();
    }

    private List<NftChange> inOrder() {
        // Rules refer to sets, and the elements of maps to chains.
        return Stream.of(first, rules, maps, unusedRules, unusedSets, unusedChains, unusedCounters)
                .flatMap(List::stream)
                .toList();
    }

    private void counters(Set<String> have, Set<String> want) {
        Sets.difference(want, have).forEach(name -> first.add(make.addCounter(name)));
        Sets.difference(have, want).forEach(name -> unusedCounters.add(make.deleteCounter(name)));
    }

    private void sets(Map<String, SetSpec> have, Map<String, SetSpec> want) {
        for (SetSpec set : want.values()) {
            SetSpec before = have.get(set.name());
            if (before == null) {
                first.add(make.addSet(set.set()));
                change(set, IntStream.range(0, set.keys().size()), make::addElements);
            } else if (!before.equals(set)) {
                elements(before, set);
            }
        }
        Sets.difference(have.keySet(), want.keySet()).forEach(name -> unusedSets.add(make.deleteSet(name)));
    }

    private void elements(SetSpec before, SetSpec after) {
        IntStream.Builder removed = IntStream.builder();
        IntStream.Builder added = IntStream.builder();
        PackedKeys was = before.keys();
        PackedKeys is = after.keys();
        int old = 0;
        int current = 0;
        // Both sets are sorted, so one pass finds the differences.
        while (old < was.size() || current < is.size()) {
            int order = old == was.size() ? 1 : current == is.size() ? -1 : was.compare(old, is, current);
            if (order < 0) {
                removed.add(old++);
            } else if (order > 0) {
                added.add(current++);
            } else {
                if (before.set().verdicts()
                        && !before.verdicts().get(old).equals(after.verdicts().get(current))) {
                    removed.add(old);
                    added.add(current);
                }
                old++;
                current++;
            }
        }
        // Deletions first: the kernel refuses an existing element with another verdict, and overlapping ranges.
        change(before, removed.build(), make::deleteElements);
        change(after, added.build(), make::addElements);
    }

    private void change(SetSpec set, IntStream indexes, BiFunction<NftSet, List<NftElement>, NftChange> how) {
        List<NftElement> elements = set.elements(indexes);
        if (!elements.isEmpty()) {
            (set.set().verdicts() ? maps : first).add(how.apply(set.set(), elements));
        }
    }

    private void chains(Map<String, Chain> have, Map<String, Chain> want) {
        for (Chain chain : want.values()) {
            Chain before = have.get(chain.name());
            if (before == null) {
                first.add(make.addChain(chain.chain()));
            } else if (before.equals(chain)) {
                continue;
            } else {
                rules.add(make.flushChain(chain.name()));
            }
            chain.rules()
                    .forEach(rule -> rules.add(make.appendRule(chain.name(), encoded.computeIfAbsent(rule, encoder))));
        }
        for (String name : Sets.difference(have.keySet(), want.keySet())) {
            unusedRules.add(make.flushChain(name));
            unusedChains.add(make.deleteChain(name));
        }
    }
}
