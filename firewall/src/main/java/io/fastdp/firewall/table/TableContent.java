package io.fastdp.firewall.table;

import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableChanges;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The sets, counters and chains that a {@link ManagedTable} should have. The table keeps the content that it was last
 * given, so later changes must be made to a {@link #copy}. Not thread-safe.
 */
public final class TableContent {
    final Map<NftSet, BiFunction<TableChanges, NftSet, NftChange>> sets = new LinkedHashMap<>();
    final Map<NftSet, SetContent> elements = new LinkedHashMap<>();
    final Set<String> counters = new LinkedHashSet<>();
    final Map<String, Chain> chains = new LinkedHashMap<>();

    /** A chain with its rules. Equal chains have equal rules, so the rules of unchanged chains need not be built. */
    public interface Chain {
        String chainName();

        NftChange addTo(TableChanges table);

        List<NftRule> rules();

        /** Whether the kernel's chain of this name has the right hook, priority and policy. */
        default boolean matches(NftChain found) {
            return found.isAcceptingBase();
        }
    }

    /** A base chain on one device, in the family {@code netdev}. */
    public interface OnDevice extends Chain {
        HookPriority hook();

        String device();

        @Override
        default NftChange addTo(TableChanges table) {
            return hook().addDeviceChain(table, chainName(), device());
        }
    }

    private record DefinedChain(NftChain definition, boolean nat, List<NftRule> rules) implements Chain {
        @Override
        public String chainName() {
            return definition.name();
        }

        @Override
        public NftChange addTo(TableChanges table) {
            return nat ? table.addNatChain(definition) : table.addChain(definition);
        }

        @Override
        public boolean matches(NftChain found) {
            return definition.equals(found);
        }
    }

    public TableContent copy() {
        TableContent copy = new TableContent();
        copy.sets.putAll(sets);
        copy.elements.putAll(elements);
        copy.counters.addAll(counters);
        copy.chains.putAll(chains);
        return copy;
    }

    /** Declares a set. Its elements are neither changed nor audited unless {@link #fill} is called. */
    public TableContent set(NftSet set, BiFunction<TableChanges, NftSet, NftChange> creation) {
        sets.put(set, creation);
        return this;
    }

    /**
     * Gives a set its elements, and declares an ordinary set if necessary. Elements are added to the sets in the order
     * of these calls, and deleted in the reverse order.
     */
    public TableContent fill(NftSet set, SetContent content) {
        sets.putIfAbsent(set, TableChanges::addSet);
        elements.put(set, content);
        return this;
    }

    /** Declares a counter. One that exists keeps its values. */
    public TableContent counter(String name) {
        counters.add(name);
        return this;
    }

    public TableContent chain(Chain chain) {
        chains.put(chain.chainName(), chain);
        return this;
    }

    public TableContent chain(NftChain definition, List<NftRule> rules) {
        return chain(new DefinedChain(definition, false, rules));
    }

    public TableContent natChain(NftChain definition, List<NftRule> rules) {
        return chain(new DefinedChain(definition, true, rules));
    }

    /** Whether each chain has as many rules in the kernel as it should. */
    public boolean hasRuleCounts(Map<String, List<NftRule>> found) {
        return hasRuleCounts(found, Chain::rules);
    }

    boolean hasRuleCounts(Map<String, List<NftRule>> found, Function<Chain, List<NftRule>> rules) {
        return chains.values().stream()
                .allMatch(chain -> rules.apply(chain).size()
                        == found.getOrDefault(chain.chainName(), List.of()).size());
    }
}
