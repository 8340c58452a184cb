package io.fastdp.policy.table;

import io.fastdp.netlink.nft.TableName;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The content of an nftables table: counters, sets and chains. Immutable. Successive versions share unchanged sets and
 * chains.
 *
 * @param name unique within the network namespace
 * @param counters the named counters that its rules use
 * @param sets by their names
 * @param chains by their names
 */
public record Table(TableName name, Set<String> counters, Map<String, SetSpec> sets, Map<String, Chain> chains) {
    public Table {
        counters = Set.copyOf(counters);
        sets = Map.copyOf(sets);
        chains = Map.copyOf(chains);
    }

    public static Table of(
            TableName name, Collection<String> counters, Collection<SetSpec> sets, Collection<Chain> chains) {
        return new Table(name, Set.copyOf(counters), byName(sets, SetSpec::name), byName(chains, Chain::name));
    }

    private static <T> Map<String, T> byName(Collection<T> all, Function<T, String> name) {
        return all.stream().collect(Collectors.toUnmodifiableMap(name, Function.identity()));
    }
}
