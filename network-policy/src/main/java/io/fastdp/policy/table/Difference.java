package io.fastdp.policy.table;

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
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the changes that turn the kernel's tables into the wanted ones. Each step comes after those that it refers
 * to: sets with their elements, chains, rules, the elements of maps, and then deletions. A table is created again if
 * that is less work, or if a part changes its type. Parts that are the same object on both sides are skipped. Confined
 * to one thread.
 */
public final class Difference {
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

    /** Elements beyond the first of each change: with the changes, a measure of the kernel's work. */
    private int moreElements;

    private Difference(TableName table, RuleEncoder rules) {
        this.make = new TableChanges(table);
        this.encoder = rule -> rules.encode(table.family(), rule);
    }

    /**
     * For one batch.
     *
     * @param have as the kernel has them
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
        if (!isLike(have, want)) {
            return replacement(want, rules);
        }
        Difference difference = new Difference(want.name(), rules);
        difference.counters(have.counters(), want.counters());
        difference.sets(have.sets(), want.sets());
        difference.chains(have.chains(), want.chains());
        List<NftChange> changes = difference.inOrder();
        return changes.size() + difference.moreElements > want.size() ? replacement(want, rules) : changes;
    }

    /** Whether parts with the same name have the same type. */
    private static boolean isLike(Table have, Table want) {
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
        Difference all = new Difference(table.name(), rules);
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
        want.stream().filter(name -> !have.contains(name)).forEach(name -> first.add(make.addCounter(name)));
        have.stream()
                .filter(name -> !want.contains(name))
                .forEach(name -> unusedCounters.add(make.deleteCounter(name)));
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
        for (String name : have.keySet()) {
            if (!want.containsKey(name)) {
                unusedSets.add(make.deleteSet(name));
            }
        }
    }

    private void elements(SetSpec before, SetSpec after) {
        IntStream.Builder removed = IntStream.builder();
        IntStream.Builder added = IntStream.builder();
        Keys.compare(before.keys(), after.keys(), new Keys.Comparison() {
            @Override
            public void onlyBefore(int place) {
                removed.add(place);
            }

            @Override
            public void onlyAfter(int place) {
                added.add(place);
            }

            @Override
            public void both(int old, int young) {
                if (before.set().verdicts()
                        && !before.verdicts().get(old).equals(after.verdicts().get(young))) {
                    removed.add(old);
                    added.add(young);
                }
            }
        });
        // Deletions first: the kernel refuses an existing element with another verdict, and overlapping ranges.
        change(before, removed.build(), make::deleteElements);
        change(after, added.build(), make::addElements);
    }

    private void change(SetSpec set, IntStream places, BiFunction<NftSet, List<NftElement>, NftChange> how) {
        List<NftElement> elements = set.elements(places);
        if (!elements.isEmpty()) {
            (set.set().verdicts() ? maps : first).add(how.apply(set.set(), elements));
            moreElements += elements.size() - 1;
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
        for (String name : have.keySet()) {
            if (!want.containsKey(name)) {
                unusedRules.add(make.flushChain(name));
                unusedChains.add(make.deleteChain(name));
            }
        }
    }
}
